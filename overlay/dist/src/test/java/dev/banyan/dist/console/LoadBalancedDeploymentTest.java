package dev.banyan.dist.console;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.dist.processes.NodeProcess;
import dev.banyan.overlay.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A web service on 8 members behind nginx. Each member's service is an nginx too, which its hook restarts. */
@Tag("long")
class LoadBalancedDeploymentTest {
    private static final int MEMBERS = 8;
    private static final String WAVES = "--canary 1 --batch 25% --min-healthy 0s --health-timeout 2s";

    /** The setting of the manual for members that are not drained. */
    private static final String RETRIES = "error timeout http_500 http_502 http_503";

    private static final String NGINX = """
            pid %1$s.pid; error_log %1$s.err; events {}
            http {
              access_log off; client_body_temp_path %1$s.tmp; proxy_temp_path %1$s.tmp;
              fastcgi_temp_path %1$s.tmp; uwsgi_temp_path %1$s.tmp; scgi_temp_path %1$s.tmp;
              %2$s
            }
            """;

    @TempDir
    Path directory;

    private final List<Integer> ports = IntStream.rangeClosed(0, MEMBERS)
            .mapToObj(member -> FreePorts.next())
            .toList();
    private final Map<String, LongAdder> responses = new ConcurrentHashMap<>();
    private volatile boolean stopped;

    private static boolean isInstalled(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(path -> Files.isExecutable(Path.of(path, program)));
    }

    private static void kill(ProcessHandle master) {
        List<ProcessHandle> workers = master.children().toList();
        master.destroyForcibly();
        workers.forEach(ProcessHandle::destroyForcibly);
    }

    @AfterEach
    void stopServers() throws IOException {
        stopped = true;
        for (int server = 0; server <= MEMBERS; server++) {
            Path pid = directory.resolve(server + ".pid");
            if (Files.exists(pid)) {
                ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
                        .ifPresent(LoadBalancedDeploymentTest::kill);
            }
        }
    }

    private Path build(String version, int status) throws IOException {
        Path build = Files.createDirectories(directory.resolve(version));
        for (int member = 1; member <= MEMBERS; member++) {
            Files.writeString(
                    build.resolve(member + ".conf"),
                    NGINX.formatted(
                            directory.resolve("" + member),
                            "server { listen 127.0.0.1:%d; return %d %s; }"
                                    .formatted(ports.get(member), status, version)));
            Files.writeString(build.resolve(member + ".port"), "" + ports.get(member));
        }
        Files.writeString(build.resolve("version"), version);
        // The pause stands for the time that an application takes to start.
        Files.writeString(build.resolve("hook"), """
                pid=%1$s/$MEMBER.pid
                [ ! -e $pid ] || { kill -QUIT $(cat $pid); while [ -e $pid ]; do sleep 0.05; done; }
                sleep 1
                echo $MEMBER >>%1$s/$(cat "$BANYAN_PATH/version").started
                nginx -g 'master_process off;' -e %1$s/$MEMBER.err -c "$BANYAN_PATH/$MEMBER.conf" >/dev/null 2>&1
                """.formatted(directory));
        Files.writeString(
                build.resolve("check"),
                "curl -fsS --noproxy '*' http://127.0.0.1:$(cat \"$BANYAN_PATH/$MEMBER.port\")/");
        return build;
    }

    /** A version with a migration, and with hooks that take the member out of the load balancer and put it back. */
    private Path drainedBuild(String version) throws IOException {
        Path build = build(version, 200);
        // After a reload, the old worker exits when it has finished its requests.
        String mark = """
                cd %s || exit
                [ -e 0.pid ] || exit 0
                exec 9>0.lock; flock 9
                worker=$(curl -fsS --noproxy '*' http://127.0.0.1:%d/worker) || exit
                sed -i "s/max_fails=0.*/max_fails=0 $STATE;/" $MEMBER.upstream
                kill -HUP $(cat 0.pid)
                while kill -0 $worker 2>/dev/null; do sleep 0.05; done
                """.formatted(directory, ports.get(0));
        Files.writeString(build.resolve("before-switch"), "STATE=down\n" + mark);
        Files.writeString(build.resolve("after-healthy"), "STATE=\n" + mark);
        Files.writeString(build.resolve("before-rollout"), """
                cat "$BANYAN_PATH/version" >>%1$s/migrations; echo >>%1$s/migrations
                while [ -e %1$s/slow-migration ]; do sleep 0.1; done
                """.formatted(directory));
        return build;
    }

    private DeployFleet drainedFleet() throws IOException {
        assumeTrue(isInstalled("nginx") && isInstalled("curl") && isInstalled("flock"), "needs nginx, curl and flock");
        return new DeployFleet(directory, MEMBERS, "before-rollout", "before-switch", "after-healthy");
    }

    private void serveWithoutRetries(DeployFleet fleet) throws Exception {
        fleet.deploy(drainedBuild("first"), "--min-healthy 0s").assertSucceeded();
        startTraffic("off");
    }

    private void assertAllServe(DeployFleet fleet, String version) throws IOException {
        assertThat(fleet.versions()).containsOnly(version);
        for (int member = 1; member <= MEMBERS; member++) {
            assertThat(directory.resolve(member + ".upstream")).content().doesNotContain("down");
        }
    }

    /** Starts the load balancer and its client. */
    private void startTraffic(String retries) throws Exception {
        for (int member = 1; member <= MEMBERS; member++) {
            Files.writeString(
                    directory.resolve(member + ".upstream"), "server 127.0.0.1:" + ports.get(member) + " max_fails=0;");
        }
        String balancer = """
                upstream shop { include %s/*.upstream; }
                server {
                  listen 127.0.0.1:%d; keepalive_timeout 0;
                  location / { proxy_pass http://shop; proxy_next_upstream %s; }
                  location /worker { return 200 $pid; }
                }
                """.formatted(directory, ports.get(0), retries);
        Path config = Files.writeString(directory.resolve("0.conf"), NGINX.formatted(directory.resolve("0"), balancer));
        assertThat(new ProcessBuilder("nginx", "-e", directory.resolve("0.err").toString(), "-c", config.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("0.out").toFile())
                        .start()
                        .waitFor())
                .isZero();
        new Thread(this::request, "client").start();
        await().until(() -> responses.containsKey("first"));
    }

    /** About 100 requests per second. */
    private void request() {
        HttpClient client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .build();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(0) + "/"))
                .timeout(SOON)
                .build();
        while (!stopped) {
            String result = client.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                    .handle((response, failure) ->
                            failure == null && response.statusCode() == 200 ? response.body() : "failed")
                    .join();
            responses.computeIfAbsent(result, key -> new LongAdder()).increment();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    @Test
    @Tag("extended")
    void wavesLoseNoRequestButActivatingAllTogetherDoes() throws Exception {
        assumeTrue(isInstalled("nginx") && isInstalled("curl"), "needs nginx and curl");
        try (DeployFleet fleet = new DeployFleet(directory, MEMBERS)) {
            assertThat(fleet.deploy(build("first", 200), "--min-healthy 0s").exitCode())
                    .isZero();
            startTraffic(RETRIES);

            assertThat(fleet.deploy(build("good", 200), WAVES).exitCode()).isZero();
            DeployFleet.Run bad = fleet.deploy(build("bad", 500), WAVES);

            assertThat(bad.exitCode()).isOne();
            assertThat(bad.err()).contains("the health check failed", "500", "rolled back");
            assertThat(responses).containsOnlyKeys("first", "good");
            System.out.println("with waves: " + responses);

            assertThat(fleet.deploy(build("control", 200), "--canary 0 --batch 100% --min-healthy 0s")
                            .exitCode())
                    .isZero();
            assertThat(responses).containsKey("failed");
            System.out.println("after the control run: " + responses);
        }
    }

    @Test
    @Tag("extended")
    void withoutRetriesADrainedDeploymentAndItsRollbackLoseNoRequest() throws Exception {
        try (DeployFleet fleet = drainedFleet()) {
            serveWithoutRetries(fleet);

            fleet.deploy(drainedBuild("good"), WAVES).assertSucceeded();
            assertAllServe(fleet, "good");
            fleet.run("rollback", "shop").assertSucceeded();

            assertAllServe(fleet, "first");
            assertThat(responses).containsOnlyKeys("first", "good");
            assertThat(directory.resolve("migrations")).hasContent("first\ngood");
            System.out.println("drained: " + responses);
        }
    }

    @Test
    @Tag("extended")
    void aVersionThatCrashesDuringTheIntervalReachesOnlyTheCanary() throws Exception {
        try (DeployFleet fleet = drainedFleet()) {
            serveWithoutRetries(fleet);
            Path build = drainedBuild("crashing");
            Files.writeString(
                    build.resolve("hook"),
                    "(sleep 20; kill -KILL $(cat $pid); rm $pid) >/dev/null 2>&1 &",
                    StandardOpenOption.APPEND);

            DeployFleet.Run run = fleet.deploy(build, WAVES + " --interval 30s");

            assertThat(run.exitCode()).as(run.toString()).isOne();
            assertThat(run.err()).contains("became unhealthy", "rolled back");
            assertThat(Files.readAllLines(directory.resolve("crashing.started")))
                    .hasSize(1);
            assertAllServe(fleet, "first");
            // The canary served requests, and without retries its crash is visible to clients.
            assertThat(responses).containsOnlyKeys("first", "crashing", "failed");
            System.out.println("with a crash: " + responses);
        }
    }

    @Test
    @Tag("extended")
    void theMigrationRunsOnceAlthoughTheDriverIsKilledDuringIt() throws Exception {
        try (DeployFleet fleet = drainedFleet()) {
            serveWithoutRetries(fleet);
            NodeProcess driver = fleet.startDeployerProcess();
            await().until(() -> DeployFleet.runOn(driver.config, "deployment", "status", "shop")
                            .exitCode()
                    == 0);
            Path slow = Files.createFile(directory.resolve("slow-migration"));
            DeployFleet.deployFrom(driver.config, drainedBuild("good"), WAVES + " --detach")
                    .assertSucceeded();
            await().until(() ->
                    Files.readAllLines(directory.resolve("migrations")).contains("good"));

            driver.kill();
            await().until(() -> fleet.run("deployment", "status", "shop").out().contains("its driver ci has stopped"));
            fleet.run("deployment", "resume", "shop", "--detach").assertSucceeded();
            assertThat(fleet.run("deployment", "status", "shop").out()).contains("migrating on web-");
            assertAllServe(fleet, "first");
            Files.delete(slow);

            JsonNode report = await().until(
                            () -> fleet.run("deployment", "status", "shop", "--json")
                                    .json(),
                            status -> status.path("finished").asBoolean());
            assertThat(report.path("succeeded").asBoolean())
                    .as(report.toString())
                    .isTrue();
            assertAllServe(fleet, "good");
            assertThat(directory.resolve("migrations")).hasContent("first\ngood");
            assertThat(responses).containsOnlyKeys("first", "good");
            System.out.println("with a killed driver: " + responses);
        }
    }
}
