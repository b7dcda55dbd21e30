package dev.banyan.spring;

import dev.banyan.overlay.Await;
import dev.banyan.overlay.Subscription;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;

/** Drains {@link Subscription} beans when the context closes, before the beans that their listeners use stop. */
final class SubscriptionDrain implements ApplicationListener<ContextClosedEvent> {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ConfigurableApplicationContext context;

    SubscriptionDrain(ConfigurableApplicationContext context) {
        this.context = context;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        // Child contexts, such as that of the management server, publish their events here too.
        if (!context.equals(event.getApplicationContext())) {
            return;
        }
        CompletableFuture<?>[] ends = Stream.of(context.getBeanNamesForType(Subscription.class, false, false))
                .filter(context.getBeanFactory()::containsSingleton)
                .map(name -> context.getBean(name, Subscription.class).drain().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        try {
            Await.result(CompletableFuture.allOf(ends), TIMEOUT);
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(SubscriptionDrain.class)
                    .warn("a subscription has not handled all received messages: {}", e.getMessage());
        }
    }
}
