package dev.banyan.overlay.files.hook;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** Keeps the last 4 KiB of a program's output. */
final class LastLines {
    private static final int BYTES_MAX = 4096;
    /** ANSI escape sequences, which many programs write even to a pipe. */
    private static final Pattern TERMINAL_CONTROL = Pattern.compile("\u001B\\[[0-?]*[ -/]*[@-~]");

    private byte[] tail = new byte[0];
    private boolean isTruncated;

    void add(byte[] bytes, int length) {
        int kept = Math.min(tail.length, Math.max(0, BYTES_MAX - length));
        int added = Math.min(length, BYTES_MAX);
        isTruncated |= kept < tail.length || added < length;
        byte[] next = Arrays.copyOf(Arrays.copyOfRange(tail, tail.length - kept, tail.length), kept + added);
        System.arraycopy(bytes, length - added, next, kept, added);
        tail = next;
    }

    /** Returns the non-empty lines. Invalid UTF-8 becomes the replacement character. */
    List<String> lines() {
        String text = TERMINAL_CONTROL
                .matcher(new String(tail, StandardCharsets.UTF_8))
                .replaceAll("");
        List<String> lines =
                text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
        // After truncation, the first line may be incomplete; keep it only if there is no other.
        return isTruncated && lines.size() > 1 ? lines.subList(1, lines.size()) : lines;
    }
}
