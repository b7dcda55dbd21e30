package dev.banyan.overlay.base.platform;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * File names as the bytes that the file system stores, which need not be valid text. Each character of a raw name is one byte, 0 to 255.
 *
 * <p>A {@link Path} keeps such bytes, but shows them as text in the encoding of this process. Only its URI preserves every byte.
 */
public final class RawNames {
    private static final boolean NAMES_ARE_BYTES = File.separatorChar == '/';
    private static final Path ROOT = Path.of(File.separator);
    private static final char ASCII_MAX = 0x7F;

    /** Whether UTF-8 names can skip the slow conversion through a URI. Not on macOS, where Java normalizes them. */
    private static final boolean JVM_PRESERVES_UTF_8 =
            NameRules.current().equals(new NameRules(OperatingSystem.LINUX, StandardCharsets.UTF_8));

    private RawNames() {}

    /** The raw form of a path's file name. */
    public static String of(Path file) {
        return ofPath(file.getFileName());
    }

    /** The raw form of the target of a symbolic link. The target need not exist. */
    public static String ofTarget(Path target) {
        // Do not strip the root with Path.relativize: it drops "x/..", which changes the meaning if x is a link.
        String raw = ofPath(target);
        return target.isAbsolute() && NAMES_ARE_BYTES && !raw.startsWith("/") ? "/" + raw : raw;
    }

    /** The raw form of a whole path. If the path is absolute, the result may lack the leading slash. */
    private static String ofPath(Path name) {
        String text = name.toString().replace(File.separatorChar, '/');
        if (isAscii(text)) {
            return text;
        }
        if (convertsLosslessly(text)) {
            return ofText(text);
        }
        String uri = ROOT.resolve(name).toUri().getRawPath();
        // toUri() appends a slash if a directory happens to exist at this path.
        int end = uri.endsWith("/") ? uri.length() - 1 : uri.length();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(end);
        for (int at = 1; at < end; at++) {
            char c = uri.charAt(at);
            if (c == '%') {
                bytes.write(Integer.parseInt(uri.substring(at + 1, at + 3), 16));
                at += 2;
            } else {
                bytes.write(c);
            }
        }
        return raw(bytes.toByteArray());
    }

    /** The path of a raw name, relative or absolute. */
    public static Path toPath(String raw) {
        if (isAscii(raw)) {
            return Path.of(raw);
        }
        byte[] bytes = raw.getBytes(StandardCharsets.ISO_8859_1);
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (convertsLosslessly(text)) {
            return Path.of(text);
        }
        StringBuilder uri = new StringBuilder("file://");
        if (bytes[0] != '/') {
            uri.append('/');
        }
        for (byte b : bytes) {
            boolean plain = b == '/' || (b >= '0' && b <= '9') || (b >= 'A' && b <= 'Z') || (b >= 'a' && b <= 'z');
            if (plain) {
                uri.append((char) b);
            } else {
                uri.append('%').append(HexFormat.of().toHexDigits(b));
            }
        }
        Path absolute = Path.of(URI.create(uri.toString()));
        return bytes[0] == '/' ? absolute : absolute.subpath(0, absolute.getNameCount());
    }

    /** Whether a name converts between text and bytes as UTF-8 without loss, so that no URI is needed. */
    private static boolean convertsLosslessly(String text) {
        return !NAMES_ARE_BYTES || (JVM_PRESERVES_UTF_8 && text.indexOf('\uFFFD') < 0);
    }

    /** The raw form of a text in UTF-8. */
    public static String ofText(String text) {
        return raw(text.getBytes(StandardCharsets.UTF_8));
    }

    /** The text of a raw name. Bytes that are not UTF-8 become U+FFFD. */
    public static String decoded(String raw) {
        return new String(raw.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    /** The text of a raw name for messages, in which control characters are replaced by U+FFFD. */
    public static String printable(String raw) {
        return decoded(raw)
                .codePoints()
                .map(c -> Character.isISOControl(c) ? '\uFFFD' : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    private static String raw(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static boolean isAscii(String text) {
        for (int at = 0; at < text.length(); at++) {
            if (text.charAt(at) > ASCII_MAX) {
                return false;
            }
        }
        return true;
    }
}
