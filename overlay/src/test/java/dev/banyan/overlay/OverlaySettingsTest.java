package dev.banyan.overlay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.io.File;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class OverlaySettingsTest {
    private final ClassLoader own = OverlaySettings.class.getClassLoader();

    @AfterEach
    void restore() {
        Thread.currentThread().setContextClassLoader(own);
    }

    private static String clusterSeenBy(ClassLoader ofThread) {
        Thread.currentThread().setContextClassLoader(ofThread);
        return OverlaySettings.load().config().getString("banyan.cluster");
    }

    static Stream<Arguments> values() {
        return Stream.of(
                arguments(Path.of("/srv/a b"), "/srv/a b"),
                arguments(new File("in"), "in"),
                arguments(URI.create("http://127.0.0.1:4318"), "http://127.0.0.1:4318"),
                arguments(InetAddress.getLoopbackAddress(), "127.0.0.1"),
                arguments(List.of(InetSocketAddress.createUnresolved("fd00::7", 7350)), List.of("[fd00::7]:7350")),
                arguments(new Object[] {Path.of("/bin/deploy"), 1}, List.of("/bin/deploy", 1)),
                arguments(Map.of(5001, Duration.ofNanos(5)), Map.of("5001", "5ns")));
    }

    @ParameterizedTest
    @MethodSource("values")
    void takeOrdinaryJavaValues(Object value, Object expected) {
        assertThat(OverlaySettings.load().with("key", value).config().getAnyRef("key"))
                .isEqualTo(expected);
    }

    @Test
    void nameTheKeyOfAValueThatCannotBeASetting() {
        List<Object> endless = new ArrayList<>();
        endless.add(endless);
        for (Object value : List.of(new Object(), Optional.empty(), ChronoUnit.FOREVER.getDuration(), endless)) {
            assertThatThrownBy(() -> OverlaySettings.load().with("banyan.name", value))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageStartingWith("banyan.name: ");
        }
    }

    @Test
    void haveTheirDefaultsOnAThreadWhoseClassLoaderSeesNoApplication() {
        assertThat(clusterSeenBy(ClassLoader.getPlatformClassLoader())).isEqualTo("banyan");
        assertThat(clusterSeenBy(null)).isEqualTo("banyan");
    }

    @Test
    void areThoseOfTheApplicationWhoseClassLoaderTheThreadHas(@TempDir Path classes) throws Exception {
        Files.writeString(classes.resolve("application.conf"), "banyan.cluster = shop");
        try (URLClassLoader application =
                new URLClassLoader(new URL[] {classes.toUri().toURL()}, own)) {
            assertThat(clusterSeenBy(application)).isEqualTo("shop");
        }
    }

    @Test
    void typedSettersSetTheKeysOfTheReference() {
        Config config = OverlaySettings.load()
                .withCluster("shop")
                .withRole(NodeRole.EDGE)
                .withControlPort(7350)
                .withLinkPort(7360)
                .withAdvertisedHost("web-1")
                .withTls(Path.of("a.pem"), Path.of("a.key"), Path.of("ca.pem"))
                .withInsecure(true)
                .withStateDirectory(Path.of("state"))
                .withReceiveDirectory(Path.of(""))
                .withCacheDirectory(Path.of("cache"))
                .withLabels(Map.of("earlier", "label"))
                .withLabels(Map.of("example.com/role", "web"))
                .config();
        Map<String, Object> expected = new LinkedHashMap<>();
        expected.put("cluster", "shop");
        expected.put("role", "edge");
        expected.put("control.port", 7350);
        expected.put("link.port", 7360);
        expected.put("control.advertised-host", "web-1");
        expected.put("link.advertised-host", "web-1");
        expected.put("security.certificate", "a.pem");
        expected.put("security.key", "a.key");
        expected.put("security.trusted", "ca.pem");
        expected.put("security.insecure", true);
        expected.put("state-directory", "state");
        expected.put("bulk.receive-directory", Path.of("").toAbsolutePath().toString());
        expected.put("origin.directory", "cache");
        expected.put("labels", Map.of("example.com/role", "web"));

        expected.forEach((key, value) -> {
            assertThat(ConfigFactory.defaultReference().hasPath("banyan." + key))
                    .as(key)
                    .isTrue();
            assertThat(config.getAnyRef("banyan." + key)).as(key).isEqualTo(value);
        });
    }
}
