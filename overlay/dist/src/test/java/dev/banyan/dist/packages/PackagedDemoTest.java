package dev.banyan.dist.packages;

import static dev.banyan.overlay.Patience.RUN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.banyan.overlay.group.status.BuildVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every package runs the demo outside the checkout, which needs the jars of all modules. For the archive with Java, see {@link RuntimeArchiveTest}. */
@Tag("packages")
@Tag("extended")
class PackagedDemoTest {
    @TempDir
    Path directory;

    @Test
    void theArchiveRunsTheDemo() throws Exception {
        run("tar", "xzf", PackageContent.archive().toString());
        runDemo("banyan-" + BuildVersion.get() + "/banyan");
    }

    @Test
    void theDebianPackageRunsTheDemo() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/dpkg-deb")), "needs dpkg-deb");
        run("dpkg-deb", "--extract", PackageContent.debian().toString(), ".");
        // These links point to /etc and /var/cache of the host.
        Files.delete(directory.resolve("usr/share/banyan/conf"));
        Files.delete(directory.resolve("usr/share/banyan/classes"));
        runDemo("usr/bin/banyan");
    }

    /** The demo exits with 0 only if every surviving node has verified the file. */
    private void runDemo(String launcher) throws Exception {
        run(directory.resolve(launcher).toString(), "demo", "--nodes", "4");
    }

    private void run(String... words) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(RUN.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            process.destroy();
        }
    }
}
