package dev.banyan.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the auto-configuration report, beans, HTTP clients, converters and Jackson modules with and without Banyan. */
@Tag("extended")
class UnchangedApplicationTest {
    private static final ApplicationBuild BUILD = new ApplicationBuild();
    private static final String STARTER = "banyan-spring-boot-starter";
    private static final String DECODED = "Price[at=1970-01-01T00:00:00Z, note=Optional[net], amount=1.5]";
    private static final Map<String, String> OUTPUTS = new HashMap<>();
    private static HttpServer origin;

    @TempDir
    Path directory;

    /** @param starters separated by hyphens */
    record Application(String boot, String starters) {
        String name(String variant) {
            return boot + "-" + starters + "-" + variant;
        }

        List<String> artifacts(String... others) {
            Stream<String> own = Stream.of(starters.split("-", -1)).map(name -> "spring-boot-starter-" + name);
            return Stream.of(Stream.of("spring-boot-starter"), own, Stream.of(others))
                    .flatMap(names -> names)
                    .toList();
        }
    }

    static List<Application> applications() {
        String three = System.getProperty("tested.boot-3");
        String four = System.getProperty("tested.boot-4");
        return List.of(
                // This version has an older Jackson than the bundled modules.
                new Application("3.5.0", "logging"),
                new Application(three, "actuator"),
                new Application(three, "json"),
                new Application(three, "web-actuator"),
                new Application(three, "webflux-actuator"),
                new Application(four, "logging"),
                new Application(four, "webmvc-restclient-actuator"),
                new Application(four, "webflux-webclient-actuator"));
    }

    @BeforeAll
    static void prepare() throws Exception {
        origin = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        origin.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        origin.start();
        for (Application application : applications()) {
            BUILD.add(application.name("without"), application.boot(), application.artifacts());
            BUILD.add(application.name("with"), application.boot(), application.artifacts(STARTER));
            BUILD.add(application.name("library"), application.boot(), application.artifacts("banyan-overlay"));
        }
        BUILD.add(
                "gson", System.getProperty("tested.boot-3"), List.of(ApplicationBuild.WEB_WITH_GSON, "banyan-overlay"));
        BUILD.resolve();
    }

    @AfterAll
    static void stop() {
        origin.stop(0);
    }

    @ParameterizedTest
    @MethodSource("applications")
    void theStarterAddsOnlyItsOwnEntries(Application application) throws Exception {
        String without = probe(application.name("without"));
        String with = probe(application.name("with"));

        assertThat(with).contains(DECODED, "Scala: 7");
        assertThat(facts(with)).isNotEmpty().containsExactlyInAnyOrderElementsOf(facts(without));
    }

    @ParameterizedTest
    @MethodSource("applications")
    void theLibraryAloneChangesNothing(Application application) throws Exception {
        assertThat(facts(probe(application.name("library"))))
                .containsExactlyInAnyOrderElementsOf(facts(probe(application.name("without"))));
    }

    /** Jackson's data binding is part of Banyan's API, so Spring MVC also has its converter. */
    @Test
    void anApplicationOnGsonKeepsItAsItsFirstJsonConverter() throws Exception {
        assertThat(facts(probe("gson")))
                .noneMatch(fact -> fact.contains("bean jacksonObjectMapper"))
                .filteredOn(fact -> fact.contains("messageConverters"))
                .last(InstanceOfAssertFactories.STRING)
                .containsSubsequence("GsonHttpMessageConverter", "MappingJackson2HttpMessageConverter");
    }

    /** Runs an application, unless an earlier test has. */
    private String probe(String name) throws Exception {
        String output = OUTPUTS.get(name);
        if (output == null) {
            output = BUILD.probe(
                    name,
                    List.of(
                            "http://127.0.0.1:" + origin.getAddress().getPort() + "/file",
                            "--server.address=127.0.0.1",
                            "--server.port=0",
                            "--banyan.name=probe",
                            "--banyan.state-directory=" + directory.resolve("state"),
                            "--banyan.origin.directory=" + directory.resolve("cache")));
            OUTPUTS.put(name, output);
        }
        return output;
    }

    private static List<String> facts(String output) {
        return output.lines()
                .filter(line -> line.startsWith(ProbeApplication.FACT))
                .filter(line -> !line.contains(" dev.banyan.spring.") && !line.contains("bean banyan"))
                .toList();
    }
}
