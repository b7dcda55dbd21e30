package dev.banyan.overlay.base.platform;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decides which file names a system can store unchanged, given the encoding that its JVM uses for names. Callers must reject separators,
 * control characters, {@code .} and {@code ..} themselves where these matter. Immutable.
 */
public record NameRules(OperatingSystem system, Charset encoding) {
    private static final String WINDOWS_FORBIDDEN_CHARACTERS = "<>\"|?*\\";

    /** Reserved device names, with or without an extension: {@code nul.txt} is a device too. */
    private static final Pattern WINDOWS_DEVICE = Pattern.compile(
            "(CON|PRN|AUX|NUL|CONIN\\$|CONOUT\\$|(COM|LPT)[0-9\u00B9\u00B2\u00B3]) *(\\..*)?",
            Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    /** Stands for bytes that the JVM could not decode. */
    private static final char REPLACEMENT_CHARACTER = '\uFFFD';

    private static final NameRules CURRENT = new NameRules(OperatingSystem.current(), encodingOfNames());

    /** The rules of this process. */
    public static NameRules current() {
        return CURRENT;
    }

    private static Charset encodingOfNames() {
        try {
            return Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
        } catch (IllegalArgumentException unknown) {
            return StandardCharsets.UTF_8;
        }
    }

    /** The rule that a name breaks, with the remedy; empty if it can be stored. Does not block. */
    public Optional<String> violation(String name) {
        if (system == OperatingSystem.WINDOWS) {
            return windowsViolation(name).map(rule -> rule + "; use another name");
        }
        return isUnicode() || encoding.newEncoder().canEncode(name) ? Optional.empty() : Optional.of(localeRemedy());
    }

    /** As {@link #violation}, but also rejects a name that this system would confuse with one of {@code others}. */
    public Optional<String> violation(String name, Collection<String> others) {
        return violation(name)
                .or(() -> others.stream()
                        .filter(other -> mayFoldNames()
                                && !other.equals(name)
                                && folded(other).equals(folded(name)))
                        .findFirst()
                        .map(other -> "this system treats it as '" + other + "'; use another name"));
    }

    /** As {@link #violation}, for a {@linkplain RawNames raw name} (one char per byte). Ignores the locale. */
    public Optional<String> rawViolation(String raw) {
        if (!mayFoldNames()) {
            return Optional.empty();
        }
        String text = RawNames.decoded(raw);
        if (!RawNames.ofText(text).equals(raw)) {
            return Optional.of("this system allows only names that are valid UTF-8; use another name");
        }
        return system == OperatingSystem.WINDOWS ? violation(text) : Optional.empty();
    }

    /** The remedy if the locale has garbled a name that was read from a directory or the command line; otherwise empty. Does not block. */
    public Optional<String> remedyIfGarbled(String name) {
        return !isUnicode() && name.indexOf(REPLACEMENT_CHARACTER) >= 0
                ? Optional.of(localeRemedy())
                : Optional.empty();
    }

    /** Java uses UTF-16 for names on Windows, whatever the code page. */
    private boolean isUnicode() {
        return system == OperatingSystem.WINDOWS || encoding.equals(StandardCharsets.UTF_8);
    }

    private String localeRemedy() {
        return "the JVM's locale limits file names to " + encoding
                + "; start it in a UTF-8 locale, for example with LC_ALL=C.UTF-8";
    }

    private static Optional<String> windowsViolation(String name) {
        for (int at = 0; at < name.length(); at++) {
            char c = name.charAt(at);
            if (c == ':') {
                return Optional.of("Windows reserves ':' for drives and alternate data streams");
            }
            if (c < ' ' || WINDOWS_FORBIDDEN_CHARACTERS.indexOf(c) >= 0) {
                return Optional.of(
                        "Windows does not allow " + (c < ' ' ? "control characters" : "'" + c + "'") + " in a name");
            }
        }
        if (name.endsWith(".") || name.endsWith(" ")) {
            return Optional.of("Windows drops a dot or a space at the end of a name");
        }
        return WINDOWS_DEVICE.matcher(name).matches()
                ? Optional.of("Windows reserves this name for a device")
                : Optional.empty();
    }

    /** Whether this system's default file system ignores case or Unicode normalization. */
    public boolean mayFoldNames() {
        return system == OperatingSystem.WINDOWS || system == OperatingSystem.MACOS;
    }

    /** Returns a comparison key that is the same for names that differ only in case or Unicode normalization. */
    public static String folded(String name) {
        return Normalizer.normalize(name.toUpperCase(Locale.ROOT).toLowerCase(Locale.ROOT), Normalizer.Form.NFD);
    }

    /** Returns the listed path of the file at this absolute path, if the names differ, such as in case. Blocking. */
    public static Optional<Path> findAlias(Path target) throws IOException {
        Path directory = target.getParent();
        if (directory == null || !Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            return findAlias(target, files);
        } catch (AccessDeniedException e) {
            return Optional.empty(); // Some directories can be written, but not listed.
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    /** @param listed the entries of the target's directory; the target must exist */
    static Optional<Path> findAlias(Path target, Iterable<Path> listed) {
        List<Path> others = new ArrayList<>();
        for (Path file : listed) {
            // On Windows, Path.equals ignores case.
            if (file.equals(target) && file.toString().equals(target.toString())) {
                return Optional.empty();
            }
            others.add(file);
        }
        // FUSE and SMB mounts can give each spelling its own inode number, so fall back to comparing folded names.
        return others.stream()
                .filter(file -> isSameFile(file, target))
                .findFirst()
                .or(() -> others.stream()
                        .filter(file -> folded(file.toString()).equals(folded(target.toString())))
                        .findFirst()
                        .filter(_ -> Files.exists(target, LinkOption.NOFOLLOW_LINKS)));
    }

    private static boolean isSameFile(Path file, Path other) {
        try {
            return Files.isSameFile(file, other);
        } catch (IOException e) {
            // The file has been deleted, or is a dangling link.
            return folded(file.toString()).equals(folded(other.toString()));
        }
    }

    /** Tests in a temporary subdirectory whether the file system treats two {@linkplain RawNames raw names} as the same name. Blocking. */
    public static boolean areSameName(Path directory, String raw, String otherRaw) throws IOException {
        Path probe = Files.createTempDirectory(directory, "names");
        Path file = probe.resolve(RawNames.toPath(raw));
        try {
            Files.createFile(file);
            return Files.exists(probe.resolve(RawNames.toPath(otherRaw)));
        } finally {
            Files.deleteIfExists(file);
            Files.delete(probe);
        }
    }
}
