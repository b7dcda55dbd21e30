package dev.banyan.dist.packages;

import static dev.banyan.overlay.Patience.RUN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.banyan.overlay.status.BuildVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every package runs the demo outside the checkout, which needs the jars of all modules. */
@Tag("packages")
@Tag("long")
class PackagedDemoTest {
    @TempDir
    Path directory;

    @Test
    void theArchiveRunsTheDemo() throws Exception {
        runDemoFrom(PackageContent.archive());
    }

    @Test
    void theArchiveWithJavaRunsTheDemo() throws Exception {
        assumeTrue(RuntimeArchiveTest.isMade(), "this JDK cannot link a runtime");
        runDemoFrom(RuntimeArchiveTest.ARCHIVE);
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

    private void runDemoFrom(Path archive) throws Exception {
        run("tar", "xzf", archive.toString());
        runDemo("banyan-" + BuildVersion.get() + "/banyan");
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
