package dev.banyan.server.cli;

import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.UploadReport;
import dev.banyan.tree.config.BitRate;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What is piped into a command and sent as a file. The node gets the bytes themselves: it may run as another user, with other directories. */
final class PipedFile {
    private static final int PART_BYTES = 1 << 17;

    private PipedFile() {}

    /** Whether a file can have that name. */
    static boolean isName(String text) {
        try {
            Path path = Path.of(text).normalize();
            return !text.isBlank()
                    && !text.equals("..")
                    && path.getNameCount() == 1
                    && path.equals(path.getFileName())
                    && path.toString().equals(text);
        } catch (InvalidPathException e) {
            return false;
        }
    }

    /**
     * Hands the content to a node as it comes, until it ends; the node sends it meanwhile.
     *
     * @param name that passes {@link #isName}
     * @param limit what each node may send of it; empty for no limit
     * @param receivers names of the members that are to get it; empty for all
     * @throws CommandFailedException if it cannot be read, or the node does not take it
     */
    static SendReport send(
            AdminClient client, InputStream content, String name, Optional<BitRate> limit, List<String> receivers) {
        return MessageSocket.send(
                client,
                "/v1/send",
                "name=" + TopicPath.encoded(name)
                        + limit.map(rate -> "&limit=" + TopicPath.encoded(rate.toString()))
                                .orElse("")
                        + (receivers.isEmpty() ? "" : "&to=" + TopicPath.encoded(String.join(",", receivers))),
                to -> {
                    for (byte[] part = content.readNBytes(PART_BYTES);
                            part.length > 0;
                            part = content.readNBytes(PART_BYTES)) {
                        to.accept(part);
                    }
                },
                PipedFile::sent,
                "the transfer failed");
    }

    private static @Nullable SendReport sent(String json) throws IOException {
        UploadReport said = Json.read(json, UploadReport.class);
        if (said.error() != null) {
            throw new IOException(said.error());
        }
        return said.sent();
    }
}
