package dev.banyan.dist.processes;

import java.nio.file.Path;

/**
 * The latest release, which is the only one that can share a cluster with this build. {@code -Dbanyan.former} is the
 * output of {@code .ci/former-build}.
 */
public final class Release {
    public static final String COMMIT = "65136ce6";
    public static final String VERSION = "0.3.0";

    private Release() {}

    /** The directory of the jars. */
    public static Path lib() {
        return Path.of(System.getProperty("banyan.former"), COMMIT, "lib");
    }

    /** Exists after {@code .ci/former-build --packages}. */
    public static Path debianPackage() {
        return lib().resolveSibling("banyan.deb");
    }

    static String classPath() {
        return lib() + "/*";
    }
}
