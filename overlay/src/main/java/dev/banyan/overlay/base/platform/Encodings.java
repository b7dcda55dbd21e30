package dev.banyan.overlay.base.platform;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Properties;

/** The character encodings that the JVM derives from the locale. */
public final class Encodings {
    private Encodings() {}

    /**
     * The encoding of standard output, according to a JVM's system properties; UTF-8 if it is unknown. On Windows, files and pipes get
     * UTF-8, because the ANSI code page would turn the characters that it lacks into question marks.
     */
    public static Charset ofOutput(Properties properties) {
        if (OperatingSystem.named(properties.getProperty("os.name", "")) != OperatingSystem.WINDOWS) {
            return ofArguments(properties);
        }
        // The two properties are equal only without a console, because a console's code page is spelt differently.
        String stdoutEncoding = properties.getProperty("stdout.encoding", "");
        return charsetOrUtf8(stdoutEncoding.equals(properties.getProperty("native.encoding")) ? "" : stdoutEncoding);
    }

    /** The encoding in which the JVM receives its arguments. */
    static Charset ofArguments(Properties properties) {
        return charsetOrUtf8(properties.getProperty("sun.jnu.encoding", ""));
    }

    private static Charset charsetOrUtf8(String name) {
        return !name.isEmpty() && Charset.isSupported(name) ? Charset.forName(name) : StandardCharsets.UTF_8;
    }
}
