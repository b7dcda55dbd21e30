package dev.banyan.dist.packages;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** An operator of Debian installs the package and starts a node after one line of settings. Then come upgrade, removal, return and purge. */
@Tag("packages")
@Tag("extended")
@EnabledIf(value = "dev.banyan.dist.packages.CleanSystem#isPossible", disabledReason = "needs root and debootstrap")
class DebianInstallationTest {
    private static final String INSTALL =
            "apt-get update && apt-get install -y --allow-downgrades --no-install-recommends /root/banyan.deb";

    /** Installs the same package under a higher version. */
    private static final String UPGRADE = "cd /root && dpkg-deb -R banyan.deb next"
            + " && sed -i 's/^Version: .*/&+next/' next/DEBIAN/control && dpkg-deb -Znone -b next next.deb && dpkg -i next.deb";

    @TempDir
    Path directory;

    @Test
    void aNodeRunsAfterOneLineOfSettingsAndItsDataStaysUntilThePurge() throws Exception {
        CleanSystem system = new CleanSystem(directory);
        Files.copy(PackageContent.debian(), system.root.resolve("root/banyan.deb"));
        system.run("sh", "-c", INSTALL);
        assertThat(system.root.resolve("var/cache/banyan"))
                .as("the archive of classes")
                .isDirectoryContaining(file -> file.toFile().length() > 0);

        Path settings = system.root.resolve("etc/banyan/node.conf");
        Files.writeString(settings, "banyan.name = berlin\n", StandardOpenOption.APPEND);
        runNode(system);

        Path received = Files.writeString(system.root.resolve("var/lib/banyan/received/kept"), "kept");
        system.run("sh", "-c", UPGRADE);
        assertThat(system.run("dpkg-query", "-W", "banyan")).contains("+next");
        assertThat(settings).content().endsWith("banyan.name = berlin\n");
        runNode(system);

        Path state = system.root.resolve("var/lib/banyan/state");
        system.run("apt-get", "remove", "-y", "banyan");
        assertThat(settings).content().endsWith("banyan.name = berlin\n");
        assertThat(state).isNotEmptyDirectory();
        assertThat(received).hasContent("kept");

        system.run("sh", "-c", INSTALL);
        assertThat(settings).content().endsWith("banyan.name = berlin\n");

        system.run("apt-get", "purge", "-y", "banyan");
        assertThat(settings.getParent()).doesNotExist();
        assertThat(state.getParent()).doesNotExist();
        assertThat(system.root.resolve("var/cache/banyan")).doesNotExist();
        assertThat(system.root.resolve("etc/passwd"))
                .content()
                .as("the user stays")
                .contains("\nbanyan:");
    }

    /** As the unit says, since there is no systemd. */
    private static void runNode(CleanSystem system) throws IOException, InterruptedException {
        String unit = Files.readString(system.root.resolve("usr/lib/systemd/system/banyan.service"));
        String user = setting(unit, "User");
        String stateDirectory = "/var/lib/" + setting(unit, "StateDirectory");
        system.run("install", "-d", "-o", user, "-g", setting(unit, "Group"), stateDirectory);
        Process node = system.start(user, setting(unit, "WorkingDirectory"), setting(unit, "ExecStart"));
        try {
            await().ignoreExceptionsInstanceOf(AssertionError.class)
                    .failFast(() -> !node.isAlive())
                    .until(() -> system.runBeside(node, "banyan", "status").contains("berlin"));
        } finally {
            node.destroy();
        }
        assertThat(node.waitFor(SOON.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(node.exitValue()).isZero();
    }

    private static String setting(String unit, String name) {
        Matcher line = Pattern.compile("(?m)^" + name + "=(.+)$").matcher(unit);
        assertThat(line.find()).as(name).isTrue();
        return line.group(1);
    }
}
