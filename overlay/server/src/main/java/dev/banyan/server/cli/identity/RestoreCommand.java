package dev.banyan.server.cli.identity;

import dev.banyan.overlay.net.link.Hosts;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Stdin;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.ShellWord;
import dev.banyan.server.identity.issuer.IssuerBackup;
import dev.banyan.server.identity.issuer.IssuerDirectory;
import dev.banyan.server.identity.issuer.TokenEntry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan ca restore}: restores the issuer on this machine from the output of {@code banyan ca backup}. */
@Command(
        name = "restore",
        description = {
            "Restore the issuer from a backup.",
            "Verifies the backup, and writes the node's state. Also writes its configuration, unless that file is read-only or already describes the node. An existing issuer or identity is never replaced. Make sure that the former issuer cannot start again."
        },
        footer = {"banyan ca restore issuer.backup", "gpg --decrypt issuer.gpg | banyan ca restore -"})
public final class RestoreCommand extends AdminCommand implements Runnable {

    @Parameters(paramLabel = "FILE", description = "The output of 'banyan ca backup', or '-' for stdin.")
    private Path file = Path.of("");

    @Option(
            names = "--with-tokens",
            description = "Also restore the join tokens, even those that were deleted or used up after the backup.")
    private boolean withTokens;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description =
                    "Where to write node.conf and the node's state, as for 'banyan init' (default: the state directory that --node names, or else the backup's).")
    private @Nullable Path directory;

    @Override
    public void run() {
        if (directory != null) {
            node.selectFile(directory.resolve("node.conf"));
        }
        Path config = node.fileToSetUp();
        IssuerBackup backup = readBackup();
        Path state = Files.exists(config)
                ? node.stateDirectory()
                : directory != null ? config.resolveSibling("state") : backup.stateDirectory();
        try {
            Optional<Path> writtenConfig = backup.restore(config, state, withTokens);
            boolean wroteConfig = writtenConfig.equals(Optional.of(config));
            console.print("restored the issuer as of " + backup.created().truncatedTo(ChronoUnit.SECONDS));
            console.print("  state:  " + state);
            console.print("  config: " + config + (wroteConfig ? " (from the backup)" : " (unchanged)"));
            if (!wroteConfig) {
                writtenConfig.ifPresent(
                        copy -> console.notice("warning: the backup has other settings; compare them in " + copy));
            } else if (backup.hasIncludes()) {
                console.notice("warning: the backup lacks the files that " + config + " includes; restore them too");
            }
            warnOfTokens(backup, IssuerDirectory.in(state));
            warnIfAddressNotLocal(config);
        } catch (IOException e) {
            throw new CommandFailedException("cannot restore the issuer: " + BackupCommand.describe(e), e);
        }
        console.note("later revocations and deployments return from the other nodes");
        NodeSetup.printStartCommand(console, config);
    }

    private IssuerBackup readBackup() {
        boolean isStdin = file.toString().equals("-");
        try (InputStream in = isStdin ? new Stdin(System.in) : Files.newInputStream(file)) {
            return IssuerBackup.read(in);
        } catch (IOException e) {
            throw new CommandFailedException(
                    "cannot restore from " + (isStdin ? "stdin" : file) + ": " + SecretFiles.reason(e), e);
        }
    }

    private void warnIfAddressNotLocal(Path config) {
        String host = NodeConfig.readWithoutJoinState(config).getString("banyan.link.host");
        if (Hosts.isUnassignedAddress(host)) {
            console.notice("warning: this machine does not have the issuer's address " + host
                    + "; assign it, or move the issuer with '" + NodeSetup.launcherCommand() + " init --address HOST"
                    + (NodeOptions.isInstalledFile(config)
                            ? ""
                            : " --directory " + ShellWord.of(Objects.requireNonNull(config.getParent())))
                    + "'");
        }
    }

    private void warnOfTokens(IssuerBackup backup, IssuerDirectory issuer) throws IOException {
        if (backup.hasTokens() && issuer.tokens().isEmpty()) {
            console.notice(
                    "warning: the join tokens were not restored, because they may have been deleted or used up since;"
                            + " create new ones, or repeat this with --with-tokens before you start the node");
        }
        List<String> valid = new ArrayList<>();
        for (TokenEntry token : issuer.tokens()) {
            if (!token.isExpired(Instant.now()) && !token.isUsedUp(issuer.uses(token))) {
                valid.add(token.id());
            }
        }
        if (!valid.isEmpty()) {
            console.notice("warning: these tokens are valid, even if they were deleted or used up after the backup: "
                    + Format.names(valid) + "; check 'banyan token list" + node.asArguments()
                    + "' before you start the node");
        }
    }
}
