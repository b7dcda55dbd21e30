package dev.banyan.server.cli.identity;

import dev.banyan.overlay.security.SecretFiles;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.Stdin;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.issuer.IssuerBackup;
import dev.banyan.server.issuer.IssuerDirectory;
import dev.banyan.server.issuer.TokenEntry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan ca restore}: makes this machine the issuer of a backup. */
@Command(
        name = "restore",
        description = {
            "Restore the issuer from a backup.",
            "Verifies the backup, and writes the node's state. Also writes its configuration, unless that file is read-only or already describes the node. An existing issuer or identity is never replaced. Make sure that the former issuer cannot start again."
        },
        footer = {"banyan ca restore issuer.backup", "gpg --decrypt issuer.gpg | banyan ca restore -"})
public final class RestoreCommand implements Runnable {
    private final Console console;

    @Parameters(paramLabel = "FILE", description = "The output of 'banyan ca backup', or '-' for stdin.")
    private Path file = Path.of("");

    @Option(
            names = "--without-tokens",
            description = "Omit the join tokens, which may have been deleted or used up since the backup.")
    private boolean withoutTokens;

    @Mixin
    private final NodeOptions node = new NodeOptions();

    RestoreCommand(Console console) {
        this.console = console;
    }

    @Override
    public void run() {
        IssuerBackup backup = withoutTokens ? read().withoutTokens() : read();
        Path config = node.fileToSetUp();
        Path state = Files.exists(config) ? node.stateDirectory() : backup.stateDirectory();
        try {
            boolean wroteConfig = backup.restore(config, state);
            console.print("restored the issuer as of " + backup.created().truncatedTo(ChronoUnit.SECONDS));
            console.print("  state:  " + state);
            console.print("  config: " + config + (wroteConfig ? " (from the backup)" : " (unchanged)"));
            warnOfTokens(IssuerDirectory.in(state));
        } catch (IOException e) {
            throw new CommandFailedException("cannot restore the issuer: " + BackupCommand.describe(e), e);
        }
        console.note("later revocations and deployments return from the other nodes; later tokens are invalid");
        NodeSetup.printStart(console, config);
    }

    private IssuerBackup read() {
        boolean isStdin = file.toString().equals("-");
        try (InputStream in = isStdin ? new Stdin(System.in) : Files.newInputStream(file)) {
            return IssuerBackup.read(in);
        } catch (IOException e) {
            throw new CommandFailedException(
                    "cannot restore from " + (isStdin ? "stdin" : file) + ": " + SecretFiles.reason(e), e);
        }
    }

    private void warnOfTokens(IssuerDirectory issuer) throws IOException {
        List<String> valid = new ArrayList<>();
        for (TokenEntry token : issuer.tokens()) {
            if (!token.isExpired(Instant.now()) && !token.isUsedUp(issuer.uses(token))) {
                valid.add(token.id());
            }
        }
        if (!valid.isEmpty()) {
            console.error("warning: these tokens are valid, even if they were deleted or used up after the backup: "
                    + Format.names(valid) + "; check 'banyan token list" + node.typed()
                    + "' before you start the node");
        }
    }
}
