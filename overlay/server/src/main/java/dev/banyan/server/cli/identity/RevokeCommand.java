package dev.banyan.server.cli.identity;

import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.group.records.RecordCodec;
import dev.banyan.overlay.group.records.RecordFiles;
import dev.banyan.overlay.group.records.RecordSignatures;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.admin.json.RevocationReport;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.DurationConverter;
import dev.banyan.server.cli.Waiting;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.ShellWord;
import dev.banyan.server.identity.ca.CaDirectory;
import dev.banyan.server.identity.issuer.EnrolledNode;
import dev.banyan.server.identity.issuer.IssuerDirectory;
import dev.banyan.tree.config.Durations;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan revoke}: excludes a node from the cluster. */
@Command(
        name = "revoke",
        description = {
            "Revoke a node's certificates, and disconnect it.",
            "All nodes close their connections to it and refuse new ones. Nodes that are offline learn of it when they start. The token with which it joined is deleted. A revocation cannot be undone, but the name can join again with a new token made for it.",
            "Run this on the issuer, or pass the CA with --ca. The command fails if a running member does not confirm the revocation or cannot enforce it."
        },
        footer = {
            "banyan revoke web-7",
            "# Without an issuer: sign where the CA is, and submit on any node",
            "banyan revoke web-7 --ca /secure/ca --export web-7.revocation",
            "banyan revoke --import web-7.revocation"
        })
public final class RevokeCommand extends AdminCommand implements Runnable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final int NAMES_SHOWN = 20;

    @Parameters(paramLabel = "NAME", arity = "0..1", description = "The node to revoke.")
    private @Nullable String name;

    @Option(
            names = "--ca",
            paramLabel = "DIR",
            description = "Sign with the CA in this directory (default: the issuer's).")
    private @Nullable Path caDirectory;

    @Option(
            names = "--export",
            paramLabel = "FILE",
            description = "Only write the signed revocation to a file. Needs --ca, but no node.")
    private @Nullable Path exportFile;

    @Option(names = "--import", paramLabel = "FILE", description = "Submit a revocation that --export has written.")
    private @Nullable Path importFile;

    @Option(names = "--force", description = "Revoke a name that is neither a member nor known to the CA.")
    private boolean force;

    @Option(
            names = "--keep-token",
            description =
                    "Keep the token with which the node joined. A copy on its machine can then join under another name.")
    private boolean keepToken;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "60s",
            converter = DurationConverter.class,
            description = "How long to wait for confirmations (default: ${DEFAULT-VALUE}).")
    private Duration timeout = Duration.ZERO;

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Override
    public void run() {
        if ((name == null) == (importFile == null) || (exportFile != null && (caDirectory == null || name == null))) {
            throw CommandFailedException.usage(
                    "pass either NAME or --import; --export needs NAME and --ca; 'banyan revocation list' lists the revocations");
        }
        if (name != null && !NodeConfig.isNodeName(name)) {
            throw CommandFailedException.usage("NAME must be one node name without wildcards, was '" + name + "'");
        }
        if (keepToken
                && (exportFile != null
                        || !IssuerDirectory.in(node.stateDirectory()).exists())) {
            throw CommandFailedException.usage(
                    "--keep-token works only on the issuer, and not with --export; pass it with --import there");
        }
        try {
            if (importFile != null) {
                DurableRecord record = applyOnIssuer(readRevocation(importFile));
                submitAndAwaitConfirmations(node.client(), record);
                requireCovered(record);
            } else if (name != null && exportFile != null && caDirectory != null) {
                if (Files.isRegularFile(exportFile) && Files.size(exportFile) > 0) {
                    // Fail unless the file is an earlier export, so that a typo cannot overwrite a file of the CA.
                    readRevocation(exportFile);
                }
                DurableRecord record = signAndStore(
                        name, new CaDirectory(caDirectory), new IssuerDirectory(caDirectory), false, List.of());
                Files.writeString(exportFile, RecordCodec.toText(record));
                console.print(
                        "wrote " + exportFile + "; " + name + " is not revoked until you run 'banyan revoke --import "
                                + ShellWord.of(exportFile) + "' on a node");
            } else if (name != null) {
                revoke(name);
            }
        } catch (IOException e) {
            throw new CommandFailedException(
                    e instanceof FileSystemException fault
                            ? "cannot use " + fault.getFile() + ": " + SecretFiles.reason(e)
                            : String.valueOf(e.getMessage()),
                    e);
        }
    }

    private static DurableRecord readRevocation(Path file) throws IOException {
        try {
            return RecordFiles.read(file);
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is not a revocation from 'banyan revoke --export': " + e.getMessage(), e);
        }
    }

    /**
     * If this node is the issuer, submits the revocation, and deletes or keeps the revoked node's join token. Returns {@code record},
     * or a wider revocation if the revoked node has obtained a new key since {@code record} was signed.
     */
    private DurableRecord applyOnIssuer(DurableRecord record) throws IOException {
        IssuerDirectory issuer = IssuerDirectory.in(node.stateDirectory());
        Revocation revocation = RecordSignatures.revocationIn(record).orElse(null);
        if (revocation == null || !issuer.exists() || !NodeConfig.isNodeName(revocation.name())) {
            return record;
        }
        Optional<EnrolledNode> revokedNode =
                enrolmentIfIntact(issuer, revocation.name()).filter(enrolled -> enrolled.isCoveredBy(revocation));
        if (keepToken && revokedNode.isPresent()) {
            issuer.keepTokenOf(revokedNode.get());
        }
        boolean hadToken = revokedNode.filter(issuer::hasTokenOf).isPresent();
        // Submit the revocation before deleting the token, so that the local node has verified the signature.
        node.client().revoke(RecordCodec.toText(record));
        // The running issuer may have deleted the token already.
        if (!keepToken
                && hadToken
                && (issuer.deleteTokenOf(revokedNode.get()) || !issuer.hasTokenOf(revokedNode.get()))) {
            console.note("deleted token " + revokedNode.get().token() + ", with which " + revocation.name()
                    + " had joined; new machines need another from 'banyan token create" + node.asArguments() + "'");
        }
        Optional<Revocation> extended =
                enrolmentIfIntact(issuer, revocation.name()).flatMap(enrolled -> enrolled.extendRevocation(revocation));
        return extended.isPresent()
                ? RecordSignatures.signRevocation(
                        extended.get(), issuer.ca().read().signer())
                : record;
    }

    /**
     * Returns the target's enrolment; empty if it is missing or damaged. Damage must not block a revocation. {@link
     * #signAndStore} and {@link #requireCovered} report it.
     */
    private static Optional<EnrolledNode> enrolmentIfIntact(IssuerDirectory issuer, String target) {
        try {
            return issuer.node(target);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Fails or warns if the revoked node might have a newer certificate that the revocation does not cover. */
    private void requireCovered(DurableRecord record) throws IOException {
        Revocation revocation = RecordSignatures.revocationIn(record).orElseThrow();
        IssuerDirectory issuer = IssuerDirectory.in(node.stateDirectory());
        boolean mayHaveEscaped = issuer.exists()
                ? issuer.node(revocation.name())
                        .filter(enrolled -> !enrolled.isCoveredBy(revocation))
                        .isPresent()
                : (revocation.keys().isEmpty()
                        && IdentityDirectory.in(node.stateDirectory()).issuer().isPresent());
        if (mayHaveEscaped) {
            throw new CommandFailedException(revocation.name()
                    + " may have a newer certificate from the issuer, which this revocation does not cover; run 'banyan revoke "
                    + revocation.name() + "' on the issuer");
        }
        if (!issuer.exists()
                && IdentityDirectory.in(node.stateDirectory()).issuer().isPresent()) {
            console.notice(
                    "warning: if " + revocation.name()
                            + " has renewed its certificate since the export, its new key is revoked only when the issuer has received this revocation");
        }
    }

    private void revoke(String target) throws IOException {
        AdminClient client = node.client();
        NodeStatus status = client.status();
        if (status.certificate() == null) {
            throw new CommandFailedException(
                    "node " + status.name()
                            + " uses no certificates, so no node can be excluded; set up the cluster with 'banyan init' or 'banyan ca'");
        }
        if (status.name().equalsIgnoreCase(target)) {
            throw new CommandFailedException(
                    "node " + status.name()
                            + " cannot revoke itself; run this on another node with --ca, or create a new CA if the issuer is compromised");
        }
        IssuerDirectory issuer = IssuerDirectory.in(node.stateDirectory());
        if (caDirectory == null && !issuer.exists()) {
            throw new CommandFailedException("node " + status.name()
                    + " is not the issuer; run this on the issuer, or name the CA's directory with --ca");
        }
        boolean isMember =
                client.members().stream().anyMatch(member -> member.name().equalsIgnoreCase(target));
        List<String> stillValidRecordDigests = RecordSignatures.digestsKeptOnRevocation(
                target, RecordFiles.in(node.stateDirectory()).load());
        DurableRecord record = signAndStore(
                target,
                caDirectory == null ? issuer.ca() : new CaDirectory(caDirectory),
                issuer,
                isMember,
                stillValidRecordDigests);
        submitAndAwaitConfirmations(client, applyOnIssuer(record));
    }

    private DurableRecord signAndStore(
            String target,
            CaDirectory ca,
            IssuerDirectory issuer,
            boolean isMember,
            List<String> stillValidRecordDigests)
            throws IOException {
        ca.read(); // only checks that the CA is readable
        List<X509Certificate> issued = ca.issuedCertificates().stream()
                .filter(certificate -> CertificateNames.of(certificate).contains(target))
                .toList();
        Optional<EnrolledNode> enrolled = Optional.empty();
        try {
            enrolled = issuer.node(target);
            if (enrolled.isEmpty() && issued.isEmpty() && !isMember && !force) {
                throw new CommandFailedException("no node named " + target
                        + " is known; check the name with 'banyan member list', or pass --force");
            }
        } catch (IOException e) {
            console.notice("warning: the key and the token of " + target
                    + " are unknown, so its certificates are revoked by date, and you must remove its token: "
                    + e.getMessage());
        }
        Instant now = Instant.now();
        // The cutoff is never before the enrolled certificate's start, in case this clock has been set back.
        long cutoffMillis = Math.max(
                now.truncatedTo(ChronoUnit.SECONDS).toEpochMilli(),
                enrolled.map(EnrolledNode::validFromMillis).orElse(0L));
        List<String> keys = Stream.concat(
                        enrolled.map(EnrolledNode::keyId).stream(),
                        issued.stream().map(one -> Certificates.keyId(one.getPublicKey())))
                .distinct()
                .toList();
        try {
            return ca.revoke(new Revocation(
                    target, now, Instant.ofEpochMilli(cutoffMillis), keys, stillValidRecordDigests, false));
        } catch (IOException e) {
            String advice = "; check the CA's disk, and repeat the command";
            throw new IOException("no revocation of " + target + " was issued: " + e.getMessage() + advice, e);
        }
    }

    private void submitAndAwaitConfirmations(AdminClient client, DurableRecord record) {
        long startNanos = System.nanoTime();
        String text = RecordCodec.toText(record);
        RecordFiles localRecords = RecordFiles.in(node.stateDirectory());
        RevocationReport report = client.revoke(text);
        while (!(report.attempted() && report.unconfirmed().isEmpty() && localRecords.holds(record))
                && System.nanoTime() - startNanos < timeout.toNanos()) {
            Waiting.pause(POLL_INTERVAL);
            report = client.revoke(text);
        }
        List<String> unconfirmedOthers = new ArrayList<>(report.unconfirmed());
        boolean isSelfUnconfirmed = !unconfirmedOthers.isEmpty()
                && unconfirmedOthers.remove(client.status().name());
        boolean isStoredLocally = !isSelfUnconfirmed && localRecords.holds(record);
        if (json) {
            console.printJson(report);
        } else {
            console.print("revoked " + report.name() + "; confirmed by "
                    + (isStoredLocally
                            ? "this node and " + Format.count(report.confirmed(), "other", "others")
                            : Format.count(report.confirmed(), "other node", "other nodes")));
            if (!report.unreachable().isEmpty()) {
                console.print("not confirmed, probably offline: " + formatNames(report.unreachable())
                        + " (they learn of it when they start)");
            }
        }
        if (!unconfirmedOthers.isEmpty() || !report.attempted()) {
            throw new CommandFailedException("not confirmed within " + Durations.format(timeout) + " by "
                    + formatNames(unconfirmedOthers.isEmpty() ? report.unreachable() : unconfirmedOthers)
                    + "; check that they are reachable and can write to their disks, and repeat the command");
        }
        if (!isStoredLocally) {
            throw new CommandFailedException("this node has not stored the revocation in " + localRecords.directory()
                    + ", so a restart would lose it; check its disk, and repeat the command");
        }
    }

    private static String formatNames(List<String> names) {
        return Format.names(names, NAMES_SHOWN) + (names.size() > NAMES_SHOWN ? " (see --json)" : "");
    }
}
