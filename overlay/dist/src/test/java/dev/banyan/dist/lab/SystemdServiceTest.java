package dev.banyan.dist.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Debian package on two machines. They boot once, and each test starts from a fresh installation on which the first has run {@code init}. */
@Tag("systemd")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class SystemdServiceTest {
    private static final String INIT = "banyan init --address 10.29.0.1";
    private static final String START = "systemctl enable --now banyan";
    private static final String HEALTH = "curl -fsS http://127.0.0.1:7370/health";
    private static final String FOREIGN_FILES = "find /var/lib/banyan ! -user banyan";
    private static final String STATUS = "systemctl show -P StatusText banyan";
    private static final String WIPE = """
            systemctl disable --now banyan; systemctl disable --now shop
            set -e
            rm -rf /var/lib/banyan/* /etc/systemd/system/banyan.service.d
            install -m 644 /usr/share/banyan/defaults/node.conf /etc/banyan
            systemctl daemon-reload""";

    private static Lab lab;
    private static Machine first;
    private static Machine web;

    @BeforeAll
    static void install(@TempDir Path directory) throws IOException {
        lab = new Lab(directory);
        first = lab.boot("first", "systemd");
        web = lab.boot("web-1", "systemd");
        for (Machine machine : List.of(first, web)) {
            assertThat(machine.run("apt-get install -y /packages/banyan_*_all.deb"))
                    .contains("class cache");
        }
    }

    @AfterAll
    static void shutDown() throws IOException {
        lab.close();
    }

    @BeforeEach
    void initialise() {
        web.run(WIPE);
        first.run(WIPE);
        assertThat(first.run("umask 077; " + INIT)).contains("systemctl enable banyan", "banyan ca backup");
    }

    private static String fails(Machine machine, String command) {
        Machine.Result result = machine.attempt(command);
        assertThat(result.exitCode()).as("%s%n%s", command, result.text()).isPositive();
        return result.text();
    }

    private static void join() {
        first.run(START);
        web.run("banyan join --label role=web " + first.run("banyan token create -q 2>/dev/null"));
    }

    @Test
    void aStartReturnsWhenTheNodeIsReadyOrFailsWithTheCause() {
        first.run(START + " && " + HEALTH + " && banyan status && systemctl reload banyan");

        fails(first, "echo 'banyan.link {' >>/etc/banyan/node.conf; systemctl restart banyan");

        assertThat(first.run(STATUS)).contains("/etc/banyan/node.conf");
        first.run("systemctl is-failed banyan");
    }

    @Test
    void onlyAFrozenNodeIsReplacedByTheWatchdog() throws IOException {
        first.write("/etc/systemd/system/banyan.service.d/watchdog.conf", "[Service]\nWatchdogSec=20s\n");
        first.run("systemctl daemon-reload && " + START);
        String notified = "systemctl show -P WatchdogTimestampMonotonic banyan";
        String restarts = "systemctl show -P NRestarts banyan";
        first.awaitSuccess("test $(" + notified + ") -gt " + first.run(notified));
        assertThat(first.run(restarts)).isEqualTo("0");

        first.run("systemctl kill --kill-who main -s STOP banyan");

        first.awaitSuccess(restarts + " | grep -x 1 && " + HEALTH);
    }

    @Test
    void aHostWhoseSeedsAreDownReportsThatFinishesItsBootAndJoinsLater() throws IOException {
        join();
        first.run("systemctl stop banyan");
        web.write(
                "/etc/systemd/system/banyan.service.d/timeout.conf",
                "[Service]\nEnvironment=BANYAN_READY_TIMEOUT=5s\n");
        fails(web, "systemctl daemon-reload; systemctl enable banyan; systemctl start banyan");
        assertThat(web.run("journalctl --sync; journalctl -u banyan -o cat | grep 'not ready after'"))
                .contains("10.29.0.1");

        web.reboot();
        web.awaitSuccess(STATUS + " | grep 'not ready:'");
        assertThat(fails(web, "systemctl is-active banyan")).contains("activating");
        assertThat(web.run(STATUS)).contains("not ready");
        first.run(START);

        web.awaitSuccess(HEALTH + " && " + STATUS + " | grep '^node web-1'");
        assertThat(web.run("systemctl show -P NRestarts banyan")).isEqualTo("1");
    }

    @Test
    void rootLeavesNothingThatTheServiceCannotUse() {
        assertThat(fails(first, "banyan status")).contains("systemctl start banyan");
        assertThat(fails(first, "banyan node")).contains("systemctl start banyan");
        join();
        first.run("set -e; umask 077; banyan revoke web-1; banyan store verify; banyan ca backup saved; banyan doctor");
        web.run("banyan node reset");

        assertThat(first.run(FOREIGN_FILES) + web.run(FOREIGN_FILES)).isEmpty();
    }

    @Test
    void doctorFindsADisabledServiceAndWrongOwners() {
        first.run("chown root /var/lib/banyan/state/issuer/ca.key; chmod 600 /etc/banyan/node.conf");
        assertThat(fails(first, "banyan doctor"))
                .contains(
                        "PROBLEM service",
                        "PROBLEM ownership",
                        "cannot read /etc/banyan/node.conf",
                        "chown -R banyan: /var/lib/banyan/state");

        first.run(
                "chown -R banyan: /var/lib/banyan/state; chgrp banyan /etc/banyan/node.conf; chmod g+r /etc/banyan/node.conf; "
                        + START);
        assertThat(first.run("sudo -u banyan banyan doctor")).contains("no problems found");
    }

    @Test
    void doctorFindsTheIdentityOfAnotherCluster() {
        join();
        first.run(WIPE + "; " + INIT + "; " + START);
        assertThat(fails(web, "banyan doctor")).contains("PROBLEM identity", "has another key", "banyan node reset");

        first.run("banyan token create -q >/share/token; systemctl stop banyan");
        assertThat(fails(web, "banyan doctor --set banyan.join.token-file=/share/token"))
                .contains("PROBLEM identity", "token is from another issuer");
    }

    @Test
    void theGuidesBackupRestoresTheIssuerWithItsTokens() throws IOException {
        first.run(START + " && banyan token create -q >/share/token && " + GuideText.block("join", "ca backup"));
        first.run(WIPE);

        first.run("set -e; umask 077; "
                + GuideText.block("join", "ca restore").replace("ca restore", "ca restore --with-tokens"));

        assertThat(first.run(FOREIGN_FILES)).isEmpty();
        web.run("banyan join --token-file /share/token && " + START + " && " + HEALTH);
    }

    @Test
    void theIssuersDirectoryAloneKeepsTheCa() {
        first.run("tar cf issuer.tar /var/lib/banyan/state/issuer; cp /var/lib/banyan/state/issuer/ca.pem .");
        first.run(WIPE + "; tar xf issuer.tar -C /; chown -R banyan: /var/lib/banyan; " + INIT + "; " + START);
        first.run(HEALTH + " && cmp ca.pem /var/lib/banyan/state/identity/trusted.pem");
    }

    @Test
    void aServerOfTheCiGuideSurvivesACrashingReleaseAndAReboot() throws IOException {
        join();
        web.run(GuideText.block("deploy-from-ci", "systemctl enable"));
        web.write("/etc/systemd/system/shop.service", GuideText.block("deploy-from-ci", "[Service]"));
        web.write("/etc/polkit-1/rules.d/50-shop.rules", GuideText.block("deploy-from-ci", "polkit"));
        web.write("hooks.conf", GuideText.block("deploy-from-ci", "banyan.receive"));
        web.run("cat hooks.conf >>/etc/banyan/node.conf && systemctl enable shop && systemctl restart banyan");
        first.run(deploy("v1", "exec busybox httpd -f -p 8080"));

        fails(first, deploy("v2", "exit 1") + " --health-timeout 5s");
        assertThat(web.run("curl -fsS localhost:8080/health")).isEqualTo("v1");

        web.reboot();
        web.run(HEALTH);

        web.run(
                "mkdir /run/systemd/system/shop.service.d; printf '[Service]\\nExecStartPre=false\\n' >/run/systemd/system/shop.service.d/broken.conf; systemctl daemon-reload");
        assertThat(fails(first, deploy("v3", "exit 1"))).containsPattern("Job for shop.service failed.* \\| See ");
        assertThat(fails(web, "banyan doctor")).contains("PROBLEM deployment: shop");
    }

    /** Builds a release, and returns the command that deploys it. */
    private static String deploy(String version, String program) {
        first.write("/srv/dist/health", version);
        first.write("/srv/dist/bin/start", "#!/bin/sh\n" + program + "\n");
        return "cd /srv; chmod +x dist/bin/start; sudo -u banyan banyan deploy dist --name shop --where role=web --canary 1 --timeout 5m";
    }
}
