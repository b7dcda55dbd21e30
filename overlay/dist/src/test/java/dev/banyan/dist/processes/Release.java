package dev.banyan.dist.processes;

import java.nio.file.Path;

/** The releases that can share a cluster with this build. {@code -Dbanyan.former} is the output of {@code .ci/former-build}. */
public enum Release {
    /** Has no edge nodes, deployments or revocations. */
    V0_1_0_SECOND("00ab4d57", "0.1.0"),
    /** Has no patches, pushed images, durable topics or environments. */
    V0_1_0_THIRD("6bb74226", "0.1.0"),
    V0_2_0("d13fc4ef", "0.2.0");

    public static final Release LATEST = V0_2_0;

    public final String commit;
    public final String version;

    Release(String commit, String version) {
        this.commit = commit;
        this.version = version;
    }

    /** The directory of the jars. */
    public Path lib() {
        return Path.of(System.getProperty("banyan.former"), commit, "lib");
    }

    /** Exists after {@code .ci/former-build --packages}. */
    public Path debianPackage() {
        return lib().resolveSibling("banyan.deb");
    }

    String classPath() {
        return lib() + "/*";
    }
}
