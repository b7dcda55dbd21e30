package dev.banyan.server.cli.identity;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.identity.issuer.IssuerBackup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code banyan ca backup}: saves the issuer's state, including the CA's key, to one file. */
@Command(
        name = "backup",
        description = {
            "Back up the issuer to one file.",
            "Saves the CA, tokens, enrolled names, revocations, deployments, and the node's identity and configuration. The node can keep running. Anyone who has the file can issue certificates, so encrypt it."
        },
        footer = {"banyan ca backup issuer.backup", "banyan ca backup - | gpg --symmetric --output issuer.gpg"})
public final class BackupCommand extends AdminCommand implements Runnable {

    @Parameters(
            paramLabel = "FILE",
            description = "The file to write, or '-' for stdout. Only a backup of the same issuer is replaced.")
    private Path file = Path.of("");

    @Override
    public void run() {
        try {
            IssuerBackup backup = IssuerBackup.take(node.file(), node.stateDirectory());
            write(backup);
            if (backup.hasIncludes()) {
                console.notice("warning: the backup lacks the files that " + node.file() + " includes; save them too");
            }
        } catch (IOException e) {
            throw new CommandFailedException("cannot back up the issuer: " + describe(e), e);
        }
    }

    private void write(IssuerBackup backup) throws IOException {
        String text = backup.toText();
        if (file.toString().equals("-")) {
            console.makeOutPrivate();
            console.printExact(text.strip());
            if (console.outFailed()) {
                throw new IOException("cannot write to stdout");
            }
        } else if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)
                && !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(file + " is not a regular file; name one, or '-' for stdout");
        } else if (Files.exists(file) && Files.size(file) > 0 && !fileHasSameIssuer(backup)) {
            throw new IOException(
                    file + " exists, and is not a readable backup of this issuer; name another file, or remove it");
        } else {
            AtomicFile.at(file).withPermissions("rw-------").write(text);
            console.print("backed up the issuer to " + file + "; keep it secret: it contains the CA's key");
        }
    }

    /**
     * Whether the file backs up this issuer. Any other file must not be overwritten, because it may hold the only copy
     * of a CA that was replaced by mistake.
     */
    private boolean fileHasSameIssuer(IssuerBackup backup) {
        try (InputStream in = Files.newInputStream(file)) {
            return IssuerBackup.read(in).hasSameIssuer(backup);
        } catch (IOException e) {
            return false;
        }
    }

    static String describe(IOException e) {
        return e instanceof FileSystemException failure && failure.getReason() == null
                ? failure.getFile() + ": " + SecretFiles.reason(e)
                : String.valueOf(e.getMessage());
    }
}
