package dev.banyan.dist.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The guides that distribute files and messages, on one cluster with TLS. The two web servers have the settings that
 * the guides print, and {@code db-1} is the member that their selectors must leave out.
 */
@Tag("manual")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class TaskGuidesTest {
    private static final String RECEIVED = "/var/lib/banyan/received/";
    private static final int FILE_BYTES = 2_000_000;

    private static Lab lab;
    private static Machine build;
    private static Machine web1;
    private static Machine db;
    private static List<Machine> webs;
    private static List<Machine> recipients;

    @BeforeAll
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    static void start(@TempDir Path directory) throws IOException {
        lab = new Lab(directory);
        build = lab.boot("build-1", "runtimes");
        build.run("""
                dpkg -i /packages/banyan_*_all.deb &&
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=example.org -addext subjectAltName=DNS:example.org \\
                    -keyout origin.key -out /share/origin.pem""");
        web1 = lab.bootClone("web-1", build);
        Machine web2 = lab.bootClone("web-2", build);
        db = lab.bootClone("db-1", build);
        webs = List.of(web1, web2);
        recipients = List.of(web1, web2, db);

        build.run("banyan init");
        startNode(build);
        awaitHealth(build);
        build.run("banyan token create -q >/share/token");
        for (Machine machine : recipients) {
            machine.run("banyan join --token-file /share/token");
            if (webs.contains(machine)) {
                setUpWebServer(machine);
            }
            startNode(machine);
        }
        recipients.forEach(TaskGuidesTest::awaitHealth);
    }

    @AfterAll
    static void stop() throws IOException {
        lab.close();
    }

    private static void setUpWebServer(Machine web) throws IOException {
        configure(web, GuideText.block("image-push", "banyan.mirror.port"));
        configure(web, GuideText.block("deploy", "banyan.receive"));
        configure(web, "banyan.receive.hook-from = [build-1]\n");
        configure(web, GuideText.block("durable-topics", "banyan.topic.durable"));
        web.write(
                "/usr/local/bin/restart-shop",
                "#!/bin/sh\n[ \"$BANYAN_NAME\" != shop ] || cat " + RECEIVED + "shop/VERSION >>/tmp/restarts\n");
        web.run("chmod +x /usr/local/bin/restart-shop && ln -s " + RECEIVED + "shop/health && busybox httpd -p 8080");
    }

    private static void configure(Machine machine, String settings) {
        machine.write("more.conf", settings);
        machine.run("cat more.conf >>/etc/banyan/node.conf");
    }

    private static void startNode(Machine machine) {
        machine.run("echo " + build.address + " example.org >>/etc/hosts");
        machine.run("setpriv --reuid banyan --regid banyan --clear-groups"
                + " env -C / SSL_CERT_FILE=/share/origin.pem banyan node >node.log 2>&1 &");
    }

    private static void awaitHealth(Machine machine) {
        machine.awaitSuccess("curl -fsS 127.0.0.1:7370/health || { cat node.log; false; }");
    }

    /** Runs a command in the receive directory of each machine. */
    private static List<String> received(List<Machine> machines, String command) {
        return machines.stream()
                .map(machine -> machine.run("cd " + RECEIVED + " && " + command))
                .toList();
    }

    /** Gives a file on the source new content, and returns its checksum. */
    private static String randomFile(String path) {
        return build.run("head -c " + FILE_BYTES + " /dev/urandom | tee " + path + " | cksum");
    }

    private static void createBuild() {
        build.run("cd /srv && rm -rf dist && mkdir -p dist/cache && cd dist"
                + " && echo 1 | tee VERSION health debug.log cache/page");
    }

    @Test
    void aDeploymentIsRolledOutRolledBackAndVerified() throws IOException {
        createBuild();
        try (Walkthrough page = Walkthrough.of("deploy")) {
            assertThat(page.run(build, "--canary 1")).contains("2 current");
            assertThat(received(webs, "cat shop/VERSION")).containsOnly("1");
            db.run("test ! -e " + RECEIVED + "shop");

            assertThat(page.run(build, "--dry-run")).contains("would deploy", "wave 1: web-", "wave 2: web-");
            assertThat(received(webs, "cat shop/VERSION")).containsOnly("1");

            page.run(build, "banyan rollback");
            assertThat(received(webs, "cat shop/VERSION")).containsOnly("1");
            assertThat(received(webs, "xargs </tmp/restarts")).containsOnly("1 2 1");

            page.run(build, "--shared");
            assertThat(received(webs, "realpath --relative-to . shop/{logs,uploads,.env} | xargs"))
                    .containsOnly("shop.shared/logs shop.shared/uploads shop.shared/.env");

            assertThat(page.run(build, "--verify")).containsPattern("current +2: web-1, web-2");
            web1.run("echo modified >" + RECEIVED + "shop/VERSION");
            page.run(build, "--repair");
            assertThat(received(webs, "cat shop/VERSION")).containsOnly("2");
        }
    }

    @Test
    void filesReachTheSelectedMembers() throws IOException {
        String file = "/srv/release.iso";
        String checksum = "cksum <release.iso";
        try (Walkthrough page = Walkthrough.of("send-files")) {
            String first = randomFile(file);
            assertThat(page.run(build, "banyan send"))
                    .contains("release.iso: 3 of 3 verified, hook succeeded on 2 of 2");
            assertThat(received(recipients, checksum)).containsOnly(first);

            String second = randomFile(file);
            assertThat(page.run(build, "--to")).containsSubsequence("2 of 2 verified", "2 of 2 verified");
            assertThat(received(recipients, checksum)).containsExactly(second, second, first);

            assertThat(page.run(build, "--wait 2")).containsPattern("[23] of [23] verified");
            assertThat(page.run(build, "transfer status")).contains("release.iso, 2.0 MB, from build-1");

            String third = randomFile(file);
            assertThat(page.run(build, "--dry-run")).contains("3 members would receive it");
            assertThat(received(recipients, checksum)).doesNotContain(third);

            page.run(build, "gzip");
            assertThat(received(recipients, "zcat release.iso.gz | cksum")).containsOnly(third);

            assertThat(page.run(build, "--limit")).contains("limited to 400.0 Mbit/s up");
            assertThat(received(recipients, checksum)).containsOnly(third);
        }
    }

    @Test
    void aReleaseIsReplacedAndRolledBack() throws IOException {
        createBuild();
        String files = "ls app/ | xargs";
        try (Walkthrough page = Walkthrough.of("releases")) {
            page.run(build, "banyan send");
            assertThat(received(recipients, files)).containsOnly("VERSION cache debug.log health");

            page.run(build, "banyan release list");
            assertThat(received(recipients, "cat app/BUILD")).containsOnly(build.run("cat /srv/dist/BUILD"));
            assertThat(received(recipients, "readlink app")).containsOnly("app.versions/2/files");

            assertThat(page.run(build, "banyan rollback")).contains("app: rolling back to version");
            assertThat(received(recipients, files)).containsOnly("VERSION cache debug.log health");

            page.run(build, "--exclude");
            assertThat(received(recipients, files)).containsOnly("BUILD VERSION health");
        }
    }

    @Test
    void dockerPullsAPushedImageUntilItIsRemoved() throws IOException {
        build.startDocker();
        web1.startDocker();
        randomFile("layer");
        String id = build.run("tar c layer | docker import - shop:1.2");
        String inspect = "docker image inspect --format '{{.Id}}' localhost:5000/";
        try (Walkthrough page = Walkthrough.of("image-push")) {
            assertThat(page.run(build, "docker save")).contains("2 ready: web-1, web-2");
            page.run(web1, "docker pull");
            assertThat(web1.run(inspect + "shop:1.2")).isEqualTo(id);
            page.skip("access create", "the lab has no remote port");
            page.skip("docker push", "RegistryClientsTest pushes with Docker");
            assertThat(page.run(build, "image status")).contains("role=web", "2 ready: web-1, web-2");

            page.run(build, "image remove");
            web1.awaitSuccess("! docker pull localhost:5000/shop:1.2");
            page.run(build, "--pin");
            web1.run("docker image prune -af && docker pull localhost:5000/shop:stable");
            assertThat(web1.run(inspect + "shop:stable")).isEqualTo(id);
            page.skip("access create", "the lab has no remote port");
        }
    }

    @Test
    void theOriginSendsOneCopyOfADownload() throws IOException {
        String model = randomFile("model.bin");
        build.run("echo rows >data.csv && tar cf data.tar data.csv");
        startOrigin();
        try (Walkthrough page = Walkthrough.of("downloads")) {
            page.run(web1, "tar x");
            assertThat(web1.run("cksum </srv/model.bin")).isEqualTo(model);
            assertThat(web1.run("cat /srv/data.csv")).isEqualTo("rows");

            page.run(web1, "banyan preload");
            assertThat(db.run("banyan store list")).contains("model.bin").doesNotContain("data.tar");
            assertThat(page.run(web1, "--json")).contains("\"from\":\"STORE\"", "downloads");

            assertThat(page.run(web1, "Authorization")).doesNotContain("secret-token");
            assertThat(build.run("cat origin.log")).contains("Bearer secret-token");
            String sent = build.run("awk '/model.bin/ { sum += $2 } END { print sum }' origin.log");
            assertThat(Integer.parseInt(sent)).isBetween(FILE_BYTES, FILE_BYTES + 100);

            page.run(web1, "store remove");
            assertThat(web1.run("banyan store list")).contains("data.tar").doesNotContain("model.bin");
        }
    }

    private static void startOrigin() throws IOException {
        String name = HttpsOrigin.class.getName();
        Path copy = lab.share.resolve(name.replace('.', '/') + ".class");
        Files.createDirectories(copy.getParent());
        try (InputStream code = HttpsOrigin.class.getResourceAsStream("HttpsOrigin.class")) {
            Files.copy(code, copy);
        }
        build.run("openssl pkcs12 -export -in /share/origin.pem -inkey origin.key -passout pass:lab -out origin.p12");
        build.run("java -Djavax.net.ssl.keyStore=origin.p12 -Djavax.net.ssl.keyStorePassword=lab -cp /share " + name
                + " >origin.log 2>&1 &");
        build.awaitSuccess("curl -fsSI --cacert /share/origin.pem https://example.org/data.tar");
    }

    @Test
    void subscribersReceiveLiveAndRetainedMessages() throws IOException {
        List<String> messages = List.of("hello", "first", "second", "{\"release\": \"1.4\"}", "maintenance at noon");
        try (Walkthrough page = Walkthrough.of("topics")) {
            assertThat(page.run(build, "news hello").lines()).contains("hello");

            db.run("banyan subscribe news --count 4 >news 2>news.log &");
            db.awaitSuccess("grep subscribed news.log");
            page.run(build, "--file");
            assertThat(page.run(build, "--ack all")).contains("acknowledged by 1 member");
            db.awaitSuccess("grep noon news");
            assertThat(db.run("grep . news").lines()).containsExactlyInAnyOrderElementsOf(messages.subList(1, 5));

            assertThat(page.run(build, "--from earliest").lines().filter(messages::contains))
                    .hasSize(3);
            assertThat(page.run(build, "--pattern")).contains("\"topic\":\"prices.eur.spot\"", "1.08");
        }
    }

    @Test
    void aDurableNameContinuesWhereItStopped() throws IOException {
        try (Walkthrough page = Walkthrough.of("durable-topics")) {
            assertThat(page.run(build, "order 17")).contains("stored on 2 nodes");
            assertThat(page.run(db, "--from earliest").lines()).contains("order 17");
            assertThat(page.run(db, "--durable").lines().filter(line -> line.startsWith("order ")))
                    .containsExactly("order 17", "order 18");
            assertThat(page.run(build, "topic purge")).contains("purged orders.eu on", "web-1", "web-2");
            assertThat(page.run(db, "subscriber remove")).contains("web-1", "web-2", "billing");
            assertThat(db.run("banyan topic list")).doesNotContain("billing");
        }
    }

    @Test
    void valuesLabelsAndResponsesReachOtherMembers() throws IOException {
        try (Walkthrough page = Walkthrough.of("state")) {
            assertThat(page.run(web1, "state put")).containsPattern("web-1 .*0\\.21");
            db.awaitSuccess("banyan state get load | grep 'web-1 .*0.21'");

            configure(web1, GuideText.block("state", "banyan.labels"));
            assertThat(page.run(web1, "banyan reload"))
                    .containsPattern("web-1 .*stage=test")
                    .contains("web-2")
                    .doesNotContain("db-1");

            page.start(web1, "banyan answer");
            build.awaitSuccess("banyan ask free");
            assertThat(page.run(build, "banyan ask"))
                    .containsPattern("web-1.*\\d+% /")
                    .contains("no response from");

            // These machines have no systemd.
            web1.run("ln -s /bin/echo /usr/local/bin/systemctl");
            page.start(web1, "banyan answer restart");
            build.awaitSuccess("banyan ask restart | grep 'web-1.*restart app'");
            db.awaitSuccess("(banyan ask restart 2>&1 || :) | grep 'failed on.*web-1'");
        }
    }
}
