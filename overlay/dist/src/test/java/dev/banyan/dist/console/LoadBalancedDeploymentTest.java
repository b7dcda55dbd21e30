package dev.banyan.dist.console;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.banyan.overlay.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A web service on 8 members behind nginx, with the retry settings of the manual. Each member's service is an nginx too, which its hook restarts. */
@Tag("long")
class LoadBalancedDeploymentTest {
    private static final int MEMBERS = 8;
    private static final String WAVES = "--canary 1 --batch 25% --min-healthy 0s --health-timeout 2s";

    private static final String NGINX = """
            pid %1$s.pid; error_log %1$s.err; master_process off; events {}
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

    @AfterEach
    void stopServers() throws IOException {
        stopped = true;
        for (int server = 0; server <= MEMBERS; server++) {
            Path pid = directory.resolve(server + ".pid");
            if (Files.exists(pid)) {
                ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
                        .ifPresent(ProcessHandle::destroyForcibly);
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
        // The pause stands for the time that an application takes to start.
        Files.writeString(build.resolve("hook"), """
                pid=%1$s/$MEMBER.pid
                [ ! -e $pid ] || { kill -QUIT $(cat $pid); while [ -e $pid ]; do sleep 0.05; done; }
                sleep 1
                nginx -e %1$s/$MEMBER.err -c "$BANYAN_PATH/$MEMBER.conf" >/dev/null 2>&1
                """.formatted(directory));
        Files.writeString(
                build.resolve("check"),
                "curl -fsS --noproxy '*' http://127.0.0.1:$(cat \"$BANYAN_PATH/$MEMBER.port\")/");
        return build;
    }

    private void startLoadBalancer() throws Exception {
        String servers = ports.stream()
                .skip(1)
                .map(port -> "server 127.0.0.1:" + port + " max_fails=0;")
                .collect(Collectors.joining(" "));
        Path config =
                Files.writeString(directory.resolve("0.conf"), NGINX.formatted(directory.resolve("0"), """
                upstream shop { %s }
                server {
                  listen 127.0.0.1:%d;
                  location / { proxy_pass http://shop; proxy_next_upstream error timeout http_500 http_502 http_503; }
                }
                """.formatted(
                                servers, ports.get(0))));
        assertThat(new ProcessBuilder("nginx", "-e", directory.resolve("0.err").toString(), "-c", config.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("0.out").toFile())
                        .start()
                        .waitFor())
                .isZero();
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
    void wavesLoseNoRequestButActivatingAllTogetherDoes() throws Exception {
        assumeTrue(isInstalled("nginx") && isInstalled("curl"), "needs nginx and curl");
        try (DeployFleet fleet = new DeployFleet(directory, MEMBERS)) {
            assertThat(fleet.deploy(build("first", 200), "--min-healthy 0s").exitCode())
                    .isZero();
            startLoadBalancer();
            new Thread(this::request, "client").start();
            await().until(() -> responses.containsKey("first"));

            assertThat(fleet.deploy(build("good", 200), WAVES).exitCode()).isZero();
            DeployFleet.Run bad = fleet.deploy(build("bad", 500), WAVES);

            assertThat(bad.exitCode()).isOne();
            assertThat(bad.err()).contains("the health check failed", "500", "rolled back");
            assertThat(responses).containsOnlyKeys("first", "good");
            System.out.println("with waves: " + responses);

            assertThat(fleet.deploy(build("control", 200), "--min-healthy 0s").exitCode())
                    .isZero();
            assertThat(responses).containsKey("failed");
            System.out.println("after the control run: " + responses);
        }
    }
}
