package dev.banyan.overlay.group.status;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;

/** The version of this build of Banyan. */
public final class BuildVersion {
    private static final String VERSION = read();

    private BuildVersion() {}

    /** Returns the version, such as {@code 0.3.0}. */
    public static String get() {
        return VERSION;
    }

    /** Returns the version of the Debian package, in which a tilde sorts a snapshot before its release. */
    public static String debianVersion() {
        return VERSION.replace("-SNAPSHOT", "~snapshot");
    }

    private static String read() {
        Properties properties = new Properties();
        try (InputStream in = BuildVersion.class.getResourceAsStream("version.properties")) {
            properties.load(Objects.requireNonNull(in, "version.properties is missing from the jar"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties.getProperty("version", "unknown");
    }
}
