package dev.banyan.overlay.files.signing;

import dev.banyan.overlay.engine.bulk.transfer.TransferSignature;
import dev.banyan.overlay.net.security.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The signature with which a version of a directory arrived. It is stored beside the version's files, so that a member can prove their origin when it
 * supplies the version for a rollback.
 *
 * @param chunkBytes the chunk size for which the signed digest is valid
 */
public record ReleaseSignature(TransferSignature signature, int chunkBytes) {
    private static final Logger LOG = LoggerFactory.getLogger(ReleaseSignature.class);
    private static final String FORMAT = "banyan-signature 1";
    private static final String FILE = "signature";

    /** Stores the signature beside a version's directory of files. A failure is only logged. Blocking. */
    public static void write(Path filesDirectory, TransferSignature signature) {
        Base64.Encoder base64 = Base64.getEncoder();
        String text = FORMAT + "\n" + base64.encodeToString(signature.statement()) + "\n"
                + base64.encodeToString(signature.proof()) + "\n";
        try {
            SecretFiles.write(SecretFiles.Content.worldReadable(filesDirectory.resolveSibling(FILE), text));
        } catch (IOException e) {
            LOG.warn("cannot store the signature of a release: {}", e.getMessage());
        }
    }

    /** Reads the signature beside a version's directory of files; empty if there is no readable one. Blocking. */
    public static Optional<ReleaseSignature> read(Path filesDirectory) {
        try {
            List<String> lines = Files.readAllLines(filesDirectory.resolveSibling(FILE));
            if (lines.size() != 3 || !lines.get(0).equals(FORMAT)) {
                throw new IllegalArgumentException("it does not start with '" + FORMAT + "', or is truncated");
            }
            TransferSignature signature = new TransferSignature(
                    Base64.getDecoder().decode(lines.get(1)),
                    Base64.getDecoder().decode(lines.get(2)));
            return Optional.of(new ReleaseSignature(signature, (int)
                    TransferStatement.decode(signature.statement()).chunkBytes()));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("ignoring {}: {}", filesDirectory.resolveSibling(FILE), e.toString());
            return Optional.empty();
        }
    }
}
