package dev.banyan.server.cli.identity;

import dev.banyan.overlay.group.records.Endorsements;
import dev.banyan.overlay.group.records.RecordFiles;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.PemFile;
import dev.banyan.overlay.net.security.SecuritySettings;
import dev.banyan.overlay.net.security.Signer;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.identity.ca.CaDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code banyan ca endorse}: signs the cluster's deployments and revocations with a new CA. Needed only if the cluster
 * has no issuer node, which would do this automatically.
 */
@Command(
        name = "endorse",
        description = {
            "Carry deployments and revocations over to a new CA.",
            "Signs the deployments and revocations that a running node knows, so that new nodes accept them without the former CA. The CA's key is not copied. An issuer does this automatically."
        },
        footer = {"banyan ca endorse --directory ca2 --former ca/ca.pem"})
public final class EndorseCommand extends AdminCommand implements Runnable {

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            defaultValue = "ca",
            description = "The directory of the new CA (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("");

    @Option(
            names = "--former",
            paramLabel = "FILE",
            required = true,
            description = "The certificate of the former CA. Only records that are valid under it are signed.")
    private Path formerCaFile = Path.of("");

    @Override
    public void run() {
        NodeSettings settings = NodeSettings.of(node.settings().config());
        SecuritySettings.Files credentials = settings.security().credentials().orElse(null);
        AdminClient client = node.client();
        try {
            Signer authority = new CaDirectory(directory).read().signer();
            if (credentials == null
                    || !Certificates.isAnchored(authority.chain(), PemFile.readCertificates(credentials.trusted()))) {
                throw new CommandFailedException("node " + settings.name() + " does not trust the CA in " + directory
                        + "; add it to banyan.security.trusted on all nodes first");
            }
            RecordFiles records = RecordFiles.in(node.stateDirectory());
            List<DurableRecord> stored = records.load();
            List<DurableRecord> valid = Endorsements.filterVerified(
                    stored,
                    Stream.concat(PemFile.readCertificates(formerCaFile).stream(), Stream.of(authority.certificate()))
                            .toList());
            List<DurableRecord> signed = Endorsements.signMissing(valid, authority);
            for (DurableRecord record : signed) {
                records.write(record);
            }
            client.reload();
            console.print(
                    "signed " + Format.count(signed.size(), "record", "records") + " with the CA in " + directory);
            List<DurableRecord> stillUnsigned = Endorsements.signMissing(records.load(), authority);
            if (!stillUnsigned.isEmpty()) {
                throw new CommandFailedException(
                        "some records are not valid under " + formerCaFile + ", and were not carried over: "
                                + Format.names(stillUnsigned.stream()
                                        .map(record -> record.id().key())
                                        .toList()) + "; check that it is the former CA's certificate");
            }
        } catch (IOException e) {
            throw new CommandFailedException(e);
        }
    }
}
