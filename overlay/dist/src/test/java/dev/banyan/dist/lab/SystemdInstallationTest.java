package dev.banyan.dist.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.dist.processes.Release;
import dev.banyan.overlay.group.status.BuildVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Installations and upgrades on new machines. Needs the packages of {@code .ci/former-build --packages}. */
@Tag("systemd")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class SystemdInstallationTest {
    private static final String HEALTH = "curl -fsS http://127.0.0.1:7370/health";
    private static final String EDIT =
            "echo 'banyan.name = first' >>/etc/banyan/node.conf; echo '# edited' >>/etc/banyan/wan.conf";

    @TempDir
    Path directory;

    @Test
    void anUpgradeFromAReleaseAsksNothing() throws IOException {
        try (Lab lab = new Lab(directory)) {
            Files.copy(Release.debianPackage(), lab.share.resolve("former.deb"));
            Machine machine = lab.boot("first", "systemd");
            machine.run("set -e; dpkg -i /share/former.deb; " + EDIT + "; systemctl enable --now banyan");
            machine.awaitSuccess(HEALTH);
            upgradeAndPurge(machine, "/packages/banyan_*_all.deb");
        }
    }

    @Test
    void theGuidesUpgradeAndDowngradeKeepIdentitiesFilesAndDeployments() throws IOException {
        try (Lab lab = new Lab(directory)) {
            Files.copy(Release.debianPackage(), lab.share.resolve("banyan_" + Release.VERSION + "_all.deb"));
            Machine first = lab.boot("first", "systemd");
            Machine second = lab.boot("second", "systemd");
            String install = "set -e; dpkg -i /share/*.deb; %s; systemctl enable --now banyan";
            first.run(install.formatted("banyan init --address 10.29.0.1"));
            first.awaitSuccess(HEALTH);
            second.run(install.formatted("banyan join " + first.run("banyan token create -q 2>/dev/null")));
            first.awaitSuccess("banyan member list | grep second");
            first.run("head -c 5M /dev/urandom >/share/file; banyan send /share/file");
            first.run(deployment("banyan", "1"));
            first.run(deployment("banyan", "2"));
            String kept =
                    "cd /var/lib/banyan; cmp /share/file received/file && cat state/identity/certificate.pem /etc/banyan/node.conf";
            String before = second.run(kept);
            String deployed = "cat /var/lib/banyan/received/shop/version";

            // Stdin is empty, so a question would fail the installation.
            String upgrade = "set -e; cd /packages; " + GuideText.block("upgrade", "apt install ./");
            first.run(upgrade);
            first.awaitSuccess("banyan member list | grep 'second.* " + Release.VERSION + "'");
            second.run(upgrade);

            assertThat(second.run("banyan version")).startsWith("banyan " + BuildVersion.get());
            assertThat(second.run(kept)).isEqualTo(before);
            assertThat(second.run(deployed)).isEqualTo("2");
            first.run("banyan deployment status shop --verify && banyan rollback shop");
            assertThat(second.run(deployed)).isEqualTo("1");

            for (Machine machine : List.of(second, first)) {
                machine.run("set -e; cd /share; " + GuideText.block("upgrade", "--allow-downgrades"));
                machine.awaitSuccess(HEALTH);
            }
            first.awaitSuccess("banyan member list | grep second");
            assertThat(second.run(kept)).isEqualTo(before);
            assertThat(second.run(deployed)).isEqualTo("1");
            first.run(deployment("banyan", "3"));
            assertThat(second.run(deployed)).isEqualTo("3");
        }
    }

    private static String deployment(String banyan, String version) {
        return "mkdir -p /srv/shop; echo " + version + " >/srv/shop/version; " + banyan
                + " deploy /srv/shop --name shop --timeout 3m";
    }

    @Test
    void anUpgradeWithOtherDefaultsAsksNothing() throws IOException {
        try (Lab lab = new Lab(directory)) {
            Machine machine = lab.boot("first", "systemd");
            machine.run("set -e; dpkg -i /packages/banyan_*_all.deb; " + EDIT
                    + "; banyan init --address 10.29.0.1; systemctl enable --now banyan");
            machine.run("""
                    set -e
                    dpkg-deb -R /packages/banyan_*_all.deb next
                    sed -i 's/^Version: .*/&+1/' next/DEBIAN/control
                    find next -type f -name '*.conf' -exec sed -i '1i # A new comment.' {} +
                    dpkg-deb -Znone -b next /tmp/next.deb""");
            upgradeAndPurge(machine, "/tmp/next.deb");
        }
    }

    private static void upgradeAndPurge(Machine machine, String file) {
        String unchanged = "sha256sum /etc/banyan/node.conf /etc/banyan/wan.conf; systemctl show -P MainPID banyan";
        String before = machine.run(unchanged);

        machine.run("apt-get install -y " + file);

        assertThat(machine.run(unchanged)).isEqualTo(before);
        machine.run("cmp /etc/banyan/lan.conf /usr/share/banyan/defaults/lan.conf");
        machine.run("systemctl reload banyan && systemctl restart banyan && " + HEALTH);
        machine.run("apt-get remove -y banyan && grep first /etc/banyan/node.conf");
        machine.run("apt-get purge -y banyan && test ! -e /etc/banyan");
    }

    @Test
    void bothArchivesRunWithTheUnitOfTheGuide() throws IOException {
        try (Lab lab = new Lab(directory)) {
            String name = "banyan-" + BuildVersion.get();
            String banyan = "/opt/" + name + "/banyan";
            Machine first = lab.boot("first", "systemd");
            Machine second = lab.boot("second", "systemd");
            first.run("tar xzf /packages/" + name + ".tar.gz -C /opt");
            second.run("rm -rf /usr/lib/jvm /usr/bin/java; tar xzf /packages/" + name + "-linux-*.tar.gz -C /opt");

            setUp(first, banyan + " init --address 10.29.0.1");
            setUp(second, banyan + " join " + first.run(banyan + " token create -q 2>/dev/null"));
            first.run("head -c 20M /dev/urandom >/share/file; " + banyan + " send /share/file");
            first.run(deployment(banyan, "1"));
            assertThat(second.run("cat /opt/*/data/received/shop/version")).isEqualTo("1");

            second.run(
                    "cmp /share/file /opt/*/data/received/file && systemctl stop banyan && ! systemctl is-failed banyan");
        }
    }

    private static void setUp(Machine machine, String command) throws IOException {
        machine.write("/etc/systemd/system/banyan.service", GuideText.block("install", "[Service]"));
        machine.run("set -e; " + GuideText.block("install", "useradd") + "\numask 077; " + command
                + "; systemctl enable --now banyan; " + HEALTH);
        assertThat(machine.run(
                        "cd /; sudo -u banyan find /opt/banyan-* ! -readable -o -path '*/data*' -type d ! -writable"))
                .isEmpty();
    }
}
