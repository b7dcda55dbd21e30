package dev.banyan.overlay.engine.bulk.disk;

import dev.banyan.overlay.base.platform.NameRules;
import java.io.IOException;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;

/** Validates a file name that a sender has chosen, and resolves it to a path directly inside a directory. */
public final class SafeName {
    /** The longest file name, in UTF-8 bytes, that common file systems accept. */
    static final int NAME_BYTES_MAX = 255;

    static final String PART_SUFFIX = ".part";

    /** The suffix of a {@link ResumeFile}. */
    static final String STATE_SUFFIX = ".state";

    /** The suffix of the directory into which a received directory is unpacked. */
    static final String TREE_SUFFIX = ".tree";

    private SafeName() {}

    /**
     * Returns the path of {@code name} in {@code directory}.
     *
     * <p>Slashes and backslashes are refused on every system, so that a name means the same at each recipient. Control
     * characters are refused because the name is shown on terminals and in logs.
     *
     * @throws StoreException of kind {@link StoreException.Kind#NAME_REFUSED}
     */
    static Path resolve(Path directory, String name) throws StoreException {
        if (name.isEmpty()) {
            throw refusedException(name, "it is empty");
        }
        if (name.equals(".") || name.equals("..")) {
            throw refusedException(name, "it names a directory");
        }
        for (int at = 0; at < name.length(); at++) {
            char c = name.charAt(at);
            if (c == '/' || c == '\\') {
                throw refusedException(name, "it contains a path separator");
            }
            if (Character.isISOControl(c)) {
                throw refusedException(name, "it contains the control character U+" + String.format("%04X", (int) c));
            }
        }
        int bytes = utf8Bytes(name);
        if (bytes > NAME_BYTES_MAX) {
            throw refusedException(
                    name.substring(0, 40) + "...", "it has " + bytes + " bytes, the maximum is " + NAME_BYTES_MAX);
        }
        Optional<String> refusal = refusal(NameRules.current(), name);
        if (refusal.isPresent()) {
            throw new StoreException(StoreException.Kind.NAME_REFUSED, refusal.get());
        }
        return resolveInside(directory, name);
    }

    /** Returns the reason why a system cannot store a file under this name; empty if it can. Does not block. */
    public static Optional<String> refusal(NameRules rules, String name) {
        return rules.violation(name).map(rule -> "rejected the file name '" + name + "': " + rule);
    }

    /**
     * Returns the path of the hidden file {@code .NAME.<token>SUFFIX} next to the final file. {@code NAME} is
     * truncated so that the result fits the file system's limit with any of the suffixes.
     *
     * @param suffix {@link #PART_SUFFIX}, {@link #STATE_SUFFIX} or {@link #TREE_SUFFIX}
     */
    static Path temporaryPath(Path directory, String name, String token, String suffix) throws StoreException {
        String tail = "." + token + suffix;
        int nameBytesMax = NAME_BYTES_MAX - 1 - utf8Bytes("." + token + STATE_SUFFIX);
        if (nameBytesMax < 1) {
            throw refusedException(token, "the transfer ID is too long for a file name");
        }
        String head = name;
        while (utf8Bytes(head) > nameBytesMax) {
            head = head.substring(0, head.offsetByCodePoints(head.length(), -1));
        }
        return resolve(directory, "." + head + tail);
    }

    /**
     * Refuses a name that the file system treats as the name of another existing file. This happens on file systems
     * that ignore case or Unicode normalization. Storing the received file would replace that other file.
     */
    static void requireNoNameClash(Path target) throws StoreException {
        Optional<Path> other;
        try {
            other = NameRules.findAlias(target);
        } catch (IOException e) {
            throw StoreException.of("list", target.resolveSibling(""), e);
        }
        if (other.isPresent()) {
            throw refusedException(
                    String.valueOf(target.getFileName()),
                    "the recipient's file system treats it as " + other.get() + ", which would be replaced");
        }
    }

    private static Path resolveInside(Path directory, String name) throws StoreException {
        Path base = directory.toAbsolutePath().normalize();
        try {
            Path resolved = base.resolve(name).normalize();
            if (!base.equals(resolved.getParent())) {
                throw refusedException(name, "it resolves outside the receive directory");
            }
            return resolved;
        } catch (InvalidPathException e) {
            throw refusedException(name, "this system cannot store it: " + e.getReason());
        }
    }

    private static int utf8Bytes(String name) throws StoreException {
        try {
            return StandardCharsets.UTF_8
                    .newEncoder()
                    .encode(CharBuffer.wrap(name))
                    .remaining();
        } catch (CharacterCodingException e) {
            throw refusedException("(not printable)", "it is not valid Unicode");
        }
    }

    private static StoreException refusedException(String name, String reason) {
        return new StoreException(
                StoreException.Kind.NAME_REFUSED,
                "rejected the file name '" + name + "': " + reason + "; send the file under another name");
    }
}
