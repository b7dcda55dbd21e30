package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.LiveEffect;
import dev.banyan.overlay.engine.live.core.StreamHost;
import dev.banyan.overlay.net.link.frame.LinkReason;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Executes the {@link LiveEffect}s that one group's {@code LiveCore} emits. Use it only on the group's event loop. */
final class EffectRunner implements StreamHost {
    private final LiveShell shell;
    private final LinkPorts ports;
    private final LiveLogs logs;
    private final LocalEndpoints endpoints;
    private final Consumer<LiveEffect> events;

    EffectRunner(
            LiveShell shell, LinkPorts ports, LiveLogs logs, LocalEndpoints endpoints, Consumer<LiveEffect> events) {
        this.shell = shell;
        this.ports = ports;
        this.logs = logs;
        this.endpoints = endpoints;
        this.events = events;
    }

    @Override
    public void settled() {
        shell.settled();
    }

    @Override
    public void sendFrame(LiveEffect.SendFrame effect) {
        ports.send(effect.link(), effect.frame());
    }

    @Override
    public void sendData(LiveEffect.SendData effect) {
        List<ByteBuf> bytes = logs.slices(effect.stream(), effect.from(), effect.bytes());
        if (ports.sendData(effect.link(), effect.alias(), effect.from(), effect.bytes(), bytes)) {
            shell.linkFilled();
        }
    }

    @Override
    public void append(LiveEffect.Append effect) {
        logs.appendReceived(effect.stream(), effect.handle(), effect.skip());
        shell.receivedBytesAppended(effect.stream());
    }

    @Override
    public void drop(LiveEffect.Drop effect) {
        logs.dropReceived(effect.handle());
    }

    @Override
    public void restartLog(LiveEffect.RestartLog effect) {
        logs.begin(effect.stream(), effect.at());
    }

    @Override
    public void release(LiveEffect.Release effect) {
        logs.release(effect.stream(), effect.below());
    }

    @Override
    public void discardLog(LiveEffect.DiscardLog effect) {
        logs.discard(effect.stream());
        endpoints.removePublisher(effect.stream());
    }

    @Override
    public void raisePublishLimit(LiveEffect.RaisePublishLimit effect) {
        endpoints.withPublisher(effect.stream(), publisher -> publisher.allowUntil(effect.until()));
    }

    @Override
    public void publisherFailed(LiveEffect.PublisherFailed effect) {
        LocalPublisher publisher = endpoints.removePublisher(effect.stream());
        if (publisher != null) {
            if (!publisher.wasAdmitted()) {
                logs.discard(effect.stream());
            }
            publisher.fail(effect.reason());
        }
    }

    @Override
    public void receiptReady(LiveEffect.ReceiptReady effect) {
        endpoints.withPublisher(
                effect.stream(), publisher -> publisher.listener().receipt(effect));
    }

    @Override
    public void subscriberCountChanged(LiveEffect.SubscriberCountChanged effect) {
        endpoints.withPublisher(
                effect.stream(), publisher -> publisher.listener().subscriberCountChanged(effect.members()));
    }

    @Override
    public void subscriptionFailed(LiveEffect.SubscriptionFailed effect) {
        shell.failSubscription(effect.subscription(), effect.reason());
    }

    @Override
    public void subscriptionReady(LiveEffect.SubscriptionReady effect) {
        endpoints.withSubscriberListener(effect.subscription(), subscriber -> subscriber.ready());
    }

    @Override
    public void streamStarted(LiveEffect.StreamStarted effect) {
        endpoints.withSubscriberListener(
                effect.subscription(),
                subscriber -> subscriber.started(effect.stream(), effect.at(), effect.fromNumber()));
    }

    @Override
    public void deliver(LiveEffect.Deliver effect) {
        // Flush the outgoing data first. The subscriber's listener may run on this thread, and must not delay
        // forwarding to other members.
        ports.flushData();
        endpoints.withSubscriberListener(
                effect.subscription(),
                subscriber -> subscriber.delivered(
                        effect.stream(), logs.copy(effect.stream(), effect.from(), effect.bytes())));
    }

    @Override
    public void gapFound(LiveEffect.GapFound effect) {
        endpoints.withSubscriberListener(
                effect.subscription(), subscriber -> subscriber.gap(effect.stream(), effect.resume(), effect.reason()));
    }

    @Override
    public void streamEnded(LiveEffect.StreamEnded effect) {
        endpoints.withSubscriberListener(
                effect.subscription(), subscriber -> subscriber.ended(effect.stream(), effect.cause()));
    }

    @Override
    public void disconnectSubscription(LiveEffect.DisconnectSubscription effect) {
        events.accept(effect);
        shell.failSubscription(
                effect.subscription(),
                "the subscriber was too slow for " + effect.stream()
                        + ", and its policy for slow subscribers is to disconnect");
    }

    @Override
    public void neighbourDemoted(LiveEffect.NeighbourDemoted effect) {
        events.accept(effect);
    }

    @Override
    public void streamResumed(LiveEffect.StreamResumed effect) {
        events.accept(effect);
    }

    @Override
    public void subscriberDemoted(LiveEffect.SubscriberDemoted effect) {
        events.accept(effect);
        endpoints.withSubscriberListener(
                effect.subscription(),
                subscriber -> subscriber.demoted(effect.stream(), Duration.ofNanos(effect.stalledNanos())));
    }

    @Override
    public void blockedByReceiver(LiveEffect.BlockedByReceiver effect) {
        events.accept(effect);
    }

    @Override
    public void demotedByNeighbour(LiveEffect.DemotedByNeighbour effect) {
        events.accept(effect);
    }

    @Override
    public void subscriptionInterrupted(LiveEffect.SubscriptionInterrupted effect) {
        endpoints.withSubscriberListener(effect.subscription(), SubscriberListener::interrupted);
    }

    @Override
    public long pausedNanos(long nowNanos) {
        return System.nanoTime() - nowNanos;
    }

    @Override
    public void retireLog(LiveEffect.RetireLog effect) {
        logs.retire(effect.stream());
        endpoints.removePublisher(effect.stream());
    }

    @Override
    public void limitReached(LiveEffect.LimitReached effect) {
        shell.logRefusal(effect);
        events.accept(effect);
    }

    @Override
    public void failLink(LiveEffect.FailLink effect) {
        LinkPorts.Port port = ports.of(effect.link());
        if (port != null) {
            ports.close(port.number);
            port.link.fail(LinkReason.PROTOCOL_ERROR, effect.detail());
        }
    }
}
