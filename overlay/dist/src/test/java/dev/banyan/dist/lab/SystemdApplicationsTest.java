package dev.banyan.dist.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Applications that bring their units and hooks, as the hooks guide prints them. */
@Tag("systemd")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class SystemdApplicationsTest {
    private static final String CONFIGURATION = "find /etc -type f -exec sha256sum {} + | sort | sha256sum";

    /** Builds a version of an application that serves its version at a port, and returns the command that deploys it. */
    private static String deployment(Machine machine, String name, int port, String version, String prelude)
            throws IOException {
        String project = "/srv/" + name;
        machine.write(
                project + "/banyan-deploy.conf",
                GuideText.block("hooks", "systemctl --user")
                        .replace("shop", name)
                        .replace("8080", "" + port));
        machine.write(
                project + "/dist/" + name + ".service",
                GuideText.block("hooks", "[Service]").replace("shop", name));
        machine.write(project + "/dist/health", version);
        machine.write(
                project + "/dist/bin/start", "#!/bin/sh\n" + prelude + "\nexec busybox httpd -f -p " + port + "\n");
        return "cd " + project
                + "; chmod +x dist/bin/start; banyan deploy --where role=web --min-healthy 1s --health-timeout 10s --timeout 5m";
    }

    @Test
    void aSecondApplicationNeedsNoEditOnTheServerAndBothOutliveTheNode(@TempDir Path directory) throws IOException {
        try (Lab lab = new Lab(directory)) {
            Machine first = lab.boot("first", "systemd");
            Machine web = lab.boot("web-1", "systemd");
            String install = "set -e; dpkg -i /packages/banyan_*_all.deb; banyan %s; systemctl enable --now banyan";
            first.run(install.formatted("init --address 10.29.0.1"));
            web.run(install.formatted("join --label role=web --application-hooks '*' "
                    + first.run("banyan token create -q 2>/dev/null")));
            web.run("set -e; " + GuideText.block("hooks", "enable-linger"));
            first.awaitSuccess("banyan member list | grep role=web");
            String configured = web.run(CONFIGURATION);

            first.run(deployment(first, "shop", 8080, "shop 1", ""));
            first.run(deployment(first, "blog", 8081, "blog 1", ""));
            Machine.Result crashed =
                    first.attempt(deployment(first, "blog", 8081, "blog 2", "echo no database >&2; exit 1"));

            assertThat(crashed.exitCode()).as(crashed.text()).isEqualTo(1);
            assertThat(crashed.text()).contains("no database", "rolled back");
            assertThat(web.run(CONFIGURATION)).isEqualTo(configured);
            String served = "curl -fsS localhost:8080/health && curl -fsS localhost:8081/health";
            assertThat(web.run("systemctl stop banyan; " + served)).contains("shop 1", "blog 1");
            web.reboot();
            web.awaitSuccess(served);
        }
    }
}
