package dev.banyan.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.AckRequirement;
import dev.banyan.overlay.Group;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayMetrics;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.PublisherOptions;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.Topic;
import dev.banyan.overlay.TopicCodec;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.GenericApplicationContext;

class BanyanAutoConfigurationTest {
    @ImportAutoConfiguration({BanyanAutoConfiguration.class, BanyanMonitoringAutoConfiguration.class})
    static class Application {}

    static class NodeUser {
        static final List<String> HEALTH_AT_DESTRUCTION = new ArrayList<>();

        @Bean
        @Lazy(false)
        DisposableBean user(Overlay node) {
            return () -> HEALTH_AT_DESTRUCTION.add(NodeHealth.of(node).status());
        }
    }

    private static ConfigurableApplicationContext run(Consumer<GenericApplicationContext> beans, String... properties) {
        ApplicationContextInitializer<GenericApplicationContext> initializer = beans::accept;
        return new SpringApplicationBuilder(Application.class)
                .properties("spring.main.banner-mode=off", "banyan.name=shop", "banyan.membership.settle=100ms")
                .properties(properties)
                .initializers(initializer)
                .registerShutdownHook(false)
                .run();
    }

    private static ConfigurableApplicationContext run(String... properties) {
        return run(context -> {}, properties);
    }

    private static FailureAnalysis failure(String... properties) {
        return new NodeStartFailureAnalyzer()
                .analyze(catchThrowable(() -> run(properties).close()));
    }

    /** Uses reflection, because the indicator's interface depends on the Spring Boot version. */
    private static String health(Object indicator) throws ReflectiveOperationException {
        return indicator
                .getClass()
                .getInterfaces()[0]
                .getMethod("health")
                .invoke(indicator)
                .toString();
    }

    /** Returns a listener that never responds, as the address of a seed that is down. */
    private static ServerSocket silentSeed() throws IOException {
        return new ServerSocket(0, 50, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
    }

    @Test
    void runsOnTheIntendedSpringBootVersion() {
        assertThat(SpringBootVersion.getVersion()).startsWith(System.getProperty("expected.spring-boot", "3.5."));
    }

    @Test
    void runsAMonitoredNodeUntilItsUsersAreDestroyed() throws ReflectiveOperationException {
        Object indicator;
        try (ConfigurableApplicationContext context = run(
                beans -> {
                    beans.registerBean(NodeUser.class);
                    beans.registerBean(
                            OverlaySettingsCustomizer.class, () -> settings -> settings.with("banyan.group", "prices"));
                },
                "spring.main.lazy-initialization=true")) {
            assertThat(context.getBeanFactory().containsSingleton("banyanGroup"))
                    .isTrue();
            assertThat(context.getBean(Group.class).name()).isEqualTo("prices");
            indicator = context.getBean("banyanHealthIndicator");
            await().untilAsserted(
                            () -> assertThat(health(indicator)).startsWith("UP").contains("prices=attached"));
            SimpleMeterRegistry registry = new SimpleMeterRegistry();
            context.getBean(OverlayMetrics.class).bindTo(registry);
            assertThat(registry.get("banyan.tree.attached").gauge().value()).isEqualTo(1);
        }
        assertThat(NodeUser.HEALTH_AT_DESTRUCTION).containsExactly("UP");
        await().untilAsserted(
                        () -> assertThat(health(indicator)).startsWith("DOWN").contains("stopped"));
    }

    @Test
    void definesNoBeansWhenSwitchedOff() {
        try (ConfigurableApplicationContext context = run("banyan.enabled=off", "banyan.misspelt=1")) {
            assertThat(context.getBeanDefinitionNames()).noneMatch(name -> name.matches("banyan\\w+"));
        }
    }

    @Test
    void explainsAMisspeltKey() {
        assertThat(failure("banyan.seed-node=a:1").getDescription()).contains("did you mean banyan.seed-nodes?");
    }

    @Test
    @Tag("long")
    void keepsAMalformedTokenOutOfTheFailure() {
        FailureAnalysis failure = failure("banyan.join.token=hunter2");
        assertThat(failure.getDescription()).contains("banyan.join.token").doesNotContain("hunter2");
    }

    @Test
    @Tag("long")
    void onlyMonitorsANodeThatTheApplicationDefines() {
        try (ConfigurableApplicationContext context = run(
                beans -> beans.registerBean(
                        "own", Overlay.class, () -> Overlay.start(beans.getBean(OverlaySettings.class))),
                "management.health.defaults.enabled=false")) {
            assertThat(context.getBeanDefinitionNames())
                    .filteredOn(name -> name.matches("banyan\\w+"))
                    .containsExactlyInAnyOrder("banyanSettings", "banyanMetrics");
        }
    }

    @Test
    @Tag("long")
    void failsAfterTheTimeoutAndClosesTheNodeIfTheSeedsAreDown() throws IOException {
        try (ServerSocket seed = silentSeed()) {
            FailureAnalysis failure = failure(
                    "banyan.name=stranded",
                    "banyan.role=edge",
                    "banyan.edge-seeds=127.0.0.1:" + seed.getLocalPort(),
                    "banyan.auto-join-timeout=200ms");
            assertThat(failure.getDescription()).contains("did not join group 'main' within 200 ms");
            await().untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                    .noneMatch(thread -> thread.getName().contains("stranded")));
        }
    }

    @Test
    @Tag("long")
    void startsOutOfServiceWithoutAutoJoinIfTheSeedsAreDown() throws Exception {
        try (ServerSocket seed = silentSeed();
                ConfigurableApplicationContext context = run(
                        "banyan.role=edge",
                        "banyan.edge-seeds=127.0.0.1:" + seed.getLocalPort(),
                        "banyan.autoJoin=false")) {
            assertThat(context.getBeanNamesForType(Group.class)).isEmpty();
            Object indicator = context.getBean("banyanHealthIndicator");
            assertThat(health(indicator)).startsWith("OUT_OF_SERVICE");
            assertThat(context.getBean(Overlay.class).join("main").toCompletableFuture())
                    .isNotDone();
            await().untilAsserted(() ->
                    assertThat(health(indicator)).startsWith("OUT_OF_SERVICE").contains("joining"));
        }
    }

    @Test
    @Tag("long")
    void drainsADurableSubscriptionBeanBeforeItIsDestroyed(@TempDir Path state) {
        List<String> handled = new CopyOnWriteArrayList<>();
        String[] properties = {"banyan.state-directory=" + state, "banyan.topic.durable[0]=orders.>"};
        for (String value : List.of("first", "second")) {
            try (ConfigurableApplicationContext context = run(
                    beans -> beans.registerBean(
                            Subscription.class,
                            () -> orders(beans)
                                    .onMessage(
                                            ListenOptions.latest().withDurableName("billing"),
                                            message -> handled.add(message.value()))),
                    properties)) {
                context.getBean(Subscription.class).waitUntilReady(Duration.ofMinutes(1));
                orders(context)
                        .blockingPublisher(PublisherOptions.defaults(), AckRequirement.stored(1))
                        .publishAndWait(value);
            }
        }

        assertThat(handled).containsExactly("first", "second");
    }

    private static Topic<String> orders(ConfigurableApplicationContext context) {
        return context.getBean(Group.class).topic("orders.new", TopicCodec.text());
    }
}
