package dev.banyan.dist.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The guides that set up and operate a cluster, under systemd. Each page continues with the previous one's cluster. */
@Tag("manual")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ClusterGuidesTest {
    private static final String START = "systemctl start banyan";
    private static final String WIPE = """
            systemctl disable --now banyan && rm -rf /var/lib/banyan/* &&
            install -m 644 /usr/share/banyan/defaults/node.conf /etc/banyan""";

    private Machine first;
    private Machine web;
    private Machine clone;

    @Test
    void nodesJoinLeaveAndAreRevoked(@TempDir Path directory) throws IOException {
        try (Lab lab = new Lab(directory)) {
            first = lab.boot("first", "systemd");
            first.run("dpkg -i /packages/banyan_*_all.deb");
            web = lab.bootClone("web-1", first);
            join(lab);
            operate();
            revoke();
        }
    }

    private void join(Lab lab) throws IOException {
        try (Walkthrough page = Walkthrough.of("join")) {
            page.run(first, "banyan init");
            first.copy("/srv/join.token", web);
            assertThat(page.run(web, "banyan join"))
                    .containsPattern("first .*core")
                    .containsPattern("web-1 .*role=web");

            assertThat(page.run(first, "token remove")).contains("1/500");
            assertThat(first.run("banyan token list"))
                    .contains("core", "build-1")
                    .doesNotContain("1/500");

            web.run("systemctl disable --now banyan");
            clone = lab.bootClone("clone", web);
            web.run(START);
            page.run(first, "--name web-2");
            first.copy("/srv/web-2.token", clone);
            page.run(clone, "node reset");
            awaitDelivery(web, clone);

            page.run(first, "ca backup");
            first.run(WIPE);
            page.run(first, "ca restore");
            awaitDelivery(web, clone);
            assertThat(first.run("banyan token list")).doesNotContain("build-1");
        }
    }

    private void operate() throws IOException {
        try (Walkthrough page = Walkthrough.of("operate")) {
            assertThat(page.run(first, "banyan status"))
                    .contains("certificate", "web-1", "web-2", "role=web", "probe.txt");
            assertThat(page.run(first, "banyan why")).contains("web-1");

            page.run(clone, "banyan leave");
            clone.awaitSuccess("systemctl is-active banyan | grep -x inactive");
            awaitDeparture("web-2");
        }
    }

    private void revoke() throws IOException {
        try (Walkthrough page = Walkthrough.of("revoke")) {
            enrolWeb7(first.run("banyan token create"));
            page.run(first, "revoke web-7");
            awaitDeparture("web-7");
            assertThat(web.run("banyan revocation list")).contains("web-7");

            enrolWeb7(page.run(first, "token create"));

            restartWithoutIssuer();
            page.run(first, "--import");
            awaitDeparture("web-8");
            assertThat(first.run("banyan revocation list")).contains("web-8");
        }
    }

    /** Reinstalls the clone, and runs the join command that {@code token create} has printed. */
    private void enrolWeb7(String printed) {
        clone.write("printed", printed);
        clone.run(WIPE + " && eval \"$(grep -om1 'echo .* join -' printed) --name web-7\" && " + START);
        awaitDelivery(web, clone);
    }

    private void restartWithoutIssuer() throws IOException {
        List.of(clone, web, first).forEach(machine -> machine.run(WIPE));
        first.run("cd /srv && banyan ca init");
        startWithOwnCertificate(first, "first", "");
        startWithOwnCertificate(
                clone, "web-8", "banyan { role = edge, edge-seeds = [\"" + first.address + ":7360\"] }");
        awaitDelivery(clone);
    }

    private void startWithOwnCertificate(Machine machine, String name, String settings) throws IOException {
        first.run("cd /srv && banyan ca issue %s && cp -a ca/%1$s /share/tls".formatted(name));
        machine.write(
                "more.conf",
                "banyan { name = %s, link.host = \"%s\" }\n".formatted(name, machine.address)
                        + GuideText.block("certificates", "banyan.security").replace("[node-1]", "[first]")
                        + settings);
        machine.run("mv /share/tls /etc/banyan && chown -R banyan: /etc/banyan/tls"
                + " && cat more.conf >>/etc/banyan/node.conf && " + START);
    }

    /** Shows that the machines are members that accept the first node's signature. */
    private void awaitDelivery(Machine... members) {
        first.run("date +%s%N >/share/probe.txt && banyan send /share/probe.txt --wait " + members.length);
        for (Machine member : members) {
            member.run("cmp /share/probe.txt /var/lib/banyan/received/probe.txt");
        }
    }

    private void awaitDeparture(String name) {
        first.awaitSuccess("banyan member list >members && ! grep " + name + " members");
    }
}
