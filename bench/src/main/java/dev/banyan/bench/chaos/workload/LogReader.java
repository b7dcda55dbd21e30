package dev.banyan.bench.chaos.workload;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** Follows a log to which hooks append. Not thread-safe. */
final class LogReader {
    private final Path file;
    private final int fieldCount;
    private long position;

    /** @param fieldCount the number of space-separated fields in a line; the last field can contain spaces */
    LogReader(Path file, int fieldCount) {
        this.file = file;
        this.fieldCount = fieldCount;
    }

    /** Returns the fields of the lines completed since the last call. Skips lines with too few fields. */
    List<String[]> readNewLines() throws IOException {
        long added = file.toFile().length() - position;
        if (added <= 0) {
            return List.of();
        }
        ByteBuffer buffer = ByteBuffer.allocate(Math.toIntExact(added));
        try (FileChannel log = FileChannel.open(file)) {
            log.read(buffer, position);
        }
        String text = new String(buffer.array(), 0, buffer.position(), StandardCharsets.ISO_8859_1);
        String complete = text.substring(0, text.lastIndexOf('\n') + 1);
        position += complete.length();
        return complete.lines()
                .map(line -> line.split(" ", fieldCount))
                .filter(fields -> fields.length == fieldCount)
                .toList();
    }
}
