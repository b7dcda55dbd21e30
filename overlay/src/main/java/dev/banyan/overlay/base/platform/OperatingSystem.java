package dev.banyan.overlay.base.platform;

import java.util.Locale;

/** A family of operating systems. Where a capability can be tested, prefer that to a test of the family. */
public enum OperatingSystem {
    LINUX,
    MACOS,
    WINDOWS,
    OTHER;

    private static final OperatingSystem CURRENT = named(System.getProperty("os.name", ""));

    /** The system of this process. */
    public static OperatingSystem current() {
        return CURRENT;
    }

    /** The family for a value of the system property {@code os.name}. */
    public static OperatingSystem named(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        if (lower.startsWith("linux")) {
            return LINUX;
        }
        if (lower.startsWith("mac")) {
            return MACOS;
        }
        return lower.startsWith("windows") ? WINDOWS : OTHER;
    }

    /** The processor architecture of this JVM in lower case, such as {@code amd64} or {@code aarch64}. */
    public static String architecture() {
        return System.getProperty("os.arch", "").toLowerCase(Locale.ROOT);
    }

    /** The name, version and architecture of this system, for reports. */
    public static String description() {
        return System.getProperty("os.name", "unknown") + " " + System.getProperty("os.version", "unknown") + " "
                + System.getProperty("os.arch", "unknown");
    }
}
