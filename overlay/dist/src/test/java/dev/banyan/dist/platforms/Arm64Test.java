package dev.banyan.dist.platforms;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node on an arm64 JRE under QEMU, which shows neither the speed nor the memory ordering of real hardware. */
@Tag("platforms")
class Arm64Test {
    /** Assembles what the archive with a bundled Java has on arm64. Without the file "build", the launcher creates no class cache. */
    private static final String INSTALL = """
            mkdir -p portable arm64/runtime/bin
            tar -xz --strip-components=1 -C portable -f '%s.tar.gz'
            linux/runtime/bin/java -cp 'portable/lib/*' dev.banyan.server.PlatformJars arm64/lib aarch64
            cp portable/banyan arm64
            cp '%2$s/usr/lib/jvm/java-25-openjdk-arm64/release' arm64/runtime
            install /dev/stdin arm64/runtime/bin/java <<'END'
            #!/bin/sh
            echo $$ >arm.pid
            exec '%2$s/usr/bin/qemu-aarch64' -cpu cortex-a72 -L '%2$s' '%2$s/usr/lib/jvm/java-25-openjdk-arm64/bin/java' "$@"
            END
            """.formatted(Sandbox.ARCHIVE, Sandbox.TOOLS.resolve("arm64"));

    @TempDir
    Path directory;

    @Test
    void aNodeUsesAllItsNativeLibraries() throws IOException {
        try (Sandbox sandbox = new Sandbox(directory)) {
            sandbox.run(INSTALL);
            sandbox.startIssuer("banyan.bulk.patch = always");
            sandbox.run("banyan " + sandbox.join("arm", 7460));
            sandbox.configure("arm", "banyan.bulk.patch = always\nbanyan.topic.durable = [orders]");
            sandbox.start("arm", "BANYAN_JAVA_OPTS=-XX:TieredStopAtLevel=1 arm64/banyan node --config arm/node.conf");

            sandbox.run("seq 500000 >numbers; banyan send numbers --wait 1 --node first/node.conf");
            // The emulated node is the only store. Its own admin API needs 10 s of CPU time for the first request.
            sandbox.run("banyan publish orders 'order 17' --ack stored --timeout 3m --node first/node.conf");

            assertThat(directory.resolve("arm/received/numbers")).hasSameBinaryContentAs(directory.resolve("numbers"));
            assertThat(sandbox.run("banyan subscribe orders --from earliest --count 1 --node first/node.conf"))
                    .contains("order 17");
            assertThat(directory.resolve("arm.log")).content().contains("links use TLS 1.3 (BoringSSL");
            assertThat(sandbox.run("grep -o '/[^/]*\\.so' /proc/$(<arm.pid)/maps | sort -u"))
                    .contains(
                            "netty_tcnative_linux_aarch_64",
                            "netty_transport_native_epoll_aarch_64",
                            "zstd-jni",
                            "sqlitejdbc");
            assertThat(sandbox.run("ls -l /proc/$(<arm.pid)/fd"))
                    .as("only Netty's epoll loops have timers")
                    .contains("[timerfd]");
        }
    }
}
