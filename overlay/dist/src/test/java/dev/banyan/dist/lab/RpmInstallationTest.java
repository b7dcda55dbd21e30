package dev.banyan.dist.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The RPM, installed by {@code rpm} on Debian machines with systemd. A package without programs declares what Debian has installed. */
@Tag("platforms")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class RpmInstallationTest {
    /** Builds the package, a later one with other defaults and jar names, and two versions of the stand-in for Java and the system. */
    private static final String BUILD = """
            cp "$0"/target/packages/banyan_*_all.deb this.deb
            dpkg-deb -R this.deb next
            sed -i 's/^Version: .*/Version: 99/' next/DEBIAN/control
            sed -i '1i # A new comment.' next/usr/share/banyan/defaults/*.conf
            mv next/usr/share/banyan/lib/banyan-server-*.jar next/usr/share/banyan/lib/banyan-server-99.jar
            dpkg-deb -Zgzip -z1 -b next next.deb
            "$0/.ci/build-rpm" this.deb
            mv banyan-*.rpm this.rpm
            "$0/.ci/build-rpm" next.deb
            mv banyan-*.rpm next.rpm
            cat >system.spec <<'END'
            Name: system
            Version: %{number}
            Release: 1
            Summary: Stand-in
            License: Apache-2.0
            BuildArch: noarch
            Provides: jre-25-headless, /bin/sh, /usr/bin/systemd-sysusers, coreutils, findutils, grep, sed
            %description
            %install
            mkdir -p %{buildroot}/usr/lib/jvm/stand-in
            echo %{number} >%{buildroot}/usr/lib/jvm/stand-in/number
            %files
            /usr/lib/jvm/stand-in
            END
            for number in 1 2; do
                rpmbuild --quiet -bb -D "number $number" -D "_topdir $PWD/top" system.spec
            done
            mv top/RPMS/noarch/*.rpm .
            """;

    private static final String CACHE = "find /var/cache/banyan -type f -size +1M -printf '%f %T@'";
    private static final String PROCESS = "systemctl show -P MainPID banyan";

    @TempDir
    Path directory;

    @Test
    void aNodeReceivesFilesAndKeepsItsConfigurationAndDataThroughUpgradeAndRemoval() throws Exception {
        try (Lab lab = new Lab(directory)) {
            buildPackages(lab);
            Machine first = lab.boot("first", "rpm");
            // Debian's rpm runs scriptlets without the loopback network, which the class cache needs.
            first.run("rm -f /usr/lib/rpm/macros.d/macros.transaction_unshare");
            assertThat(first.attempt("rpm -i /share/this.rpm").text()).contains("jre-25-headless", "is needed by");
            first.run("rpm -i /share/system-1-*.rpm");
            assertThat(first.run("rpm -i /share/this.rpm"))
                    .contains("run 'banyan init'")
                    .containsOnlyOnce("class cache");
            assertThat(first.run(CACHE)).isNotEmpty();
            assertThat(first.run("stat -c %U:%G /var/lib/banyan")).isEqualTo("banyan:banyan");
            first.run("rpm -V banyan");

            Machine second = lab.bootClone("second", first);
            first.run("banyan init --address 10.29.0.1 && systemctl enable --now banyan");
            second.run("banyan join " + first.run("banyan token create -q 2>/dev/null")
                    + " && systemctl enable --now banyan");
            first.awaitSuccess("banyan member list | grep second");
            send(first, second, "before");

            upgrade(second);
            updateJava(second);
            second.run("systemctl restart banyan");
            first.awaitSuccess("banyan member list | grep second");
            send(first, second, "after");

            removeAndInstall(second);
            first.awaitSuccess("banyan member list | grep second");
            send(first, second, "again");
        }
    }

    private static void buildPackages(Lab lab) throws IOException {
        Path log = lab.directory.resolve("build.log");
        Process build = new ProcessBuilder(
                        "bash", "-ec", BUILD, Repository.ROOT.toAbsolutePath().toString())
                .directory(lab.share.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        assertThat(build.onExit().join().exitValue()).as(Files.readString(log)).isZero();
    }

    private static void send(Machine sender, Machine recipient, String name) {
        sender.run("head -c 2M /dev/urandom >/share/%s && banyan send /share/%1$s --wait 1".formatted(name));
        recipient.run("cmp /share/%s /var/lib/banyan/received/%1$s".formatted(name));
    }

    private static void upgrade(Machine machine) {
        machine.run("echo '# edited' >>/etc/banyan/wan.conf");
        String unchanged = "cat /etc/banyan/node.conf /etc/banyan/wan.conf; " + PROCESS;
        String before = machine.run(unchanged);

        assertThat(machine.run("rpm -U /share/next.rpm"))
                .contains("keeps running the previous version")
                .containsOnlyOnce("class cache");

        assertThat(machine.run(unchanged)).isEqualTo(before);
        assertThat(machine.run("cat /etc/banyan/lan.conf")).startsWith("# A new comment.");
        assertThat(machine.run("banyan version"))
                .as("the cache fits the new jars")
                .doesNotContain("preparing");
        assertThat(machine.run(CACHE)).isNotEmpty();
        machine.run("systemctl is-enabled banyan");
    }

    private static void updateJava(Machine machine) {
        String before = machine.run(CACHE);

        assertThat(machine.run("rpm -U /share/system-2-*.rpm")).contains("keeps running on the previous Java");

        assertThat(machine.run(CACHE)).isNotEmpty().isNotEqualTo(before);
    }

    private static void removeAndInstall(Machine machine) {
        machine.run("rpm -e banyan");
        assertThat(machine.run(PROCESS)).isEqualTo("0");
        assertThat(machine.run("find /usr/share /usr/bin /var/cache /etc/systemd -name 'banyan*'"))
                .isEmpty();
        machine.run("cmp /share/before /var/lib/banyan/received/before");

        String restore = "mv /etc/banyan/node.conf.rpmsave /etc/banyan/node.conf";
        assertThat(machine.run("rpm -i /share/next.rpm")).contains(restore);
        machine.run(restore + " && systemctl enable --now banyan");
    }
}
