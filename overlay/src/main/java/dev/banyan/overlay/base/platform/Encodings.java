package dev.banyan.overlay.base.platform;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Properties;

/** The character encodings that the JVM derives from the locale. */
public final class Encodings {
    private Encodings() {}

    /**
     * The encoding of standard output, according to a JVM's system properties; UTF-8 if it is unknown. On Windows, files and pipes get UTF-8, because the
     * ANSI code page would turn the other characters of a message into question marks.
     */
    public static Charset ofOutput(Properties properties) {
        if (OperatingSystem.named(properties.getProperty("os.name", "")) != OperatingSystem.WINDOWS) {
            return ofArguments(properties);
        }
        // Without a console, Java 17 sets neither property, and Java 19 copies native.encoding. A console's code page
        // is spelt differently.
        String recent = properties.getProperty("stdout.encoding", "");
        return named(properties.getProperty(
                "sun.stdout.encoding", recent.equals(properties.getProperty("native.encoding")) ? "" : recent));
    }

    /** The encoding in which the JVM receives its arguments. */
    static Charset ofArguments(Properties properties) {
        return named(properties.getProperty("sun.jnu.encoding", ""));
    }

    private static Charset named(String name) {
        return !name.isEmpty() && Charset.isSupported(name) ? Charset.forName(name) : StandardCharsets.UTF_8;
    }
}
