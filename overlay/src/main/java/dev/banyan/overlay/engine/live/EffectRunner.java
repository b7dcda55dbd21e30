package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.LiveEffect;
import dev.banyan.overlay.engine.live.core.StreamHost;
import dev.banyan.overlay.net.link.frame.LinkReason;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Executes the {@link LiveEffect}s that one group's {@code LiveCore} emits. Use it only on the group's event loop. */
record EffectRunner(
        LiveShell shell, LinkPorts ports, LiveLogs logs, LocalEndpoints endpoints, Consumer<LiveEffect> events)
        implements StreamHost {
    @Override
    public void settled() {
        shell.settled();
    }

    @Override
    public void execute(LiveEffect effect) {
        // Cases are tested in order, so the most frequent come first.
        switch (effect) {
            case LiveEffect.SendData send -> sendData(send);
            case LiveEffect.Deliver deliver -> deliver(deliver);
            case LiveEffect.Append append -> {
                logs.appendReceived(append.stream(), append.handle(), append.skip());
                shell.receivedBytesAppended(append.stream());
            }
            case LiveEffect.SendFrame send -> ports.send(send.link(), send.frame());
            case LiveEffect.Release release -> logs.release(release.stream(), release.below());
            case LiveEffect.RaisePublishLimit limit ->
                endpoints.withPublisher(limit.stream(), publisher -> publisher.allowUntil(limit.until()));
            case LiveEffect.ReceiptReady receipt ->
                endpoints.withPublisher(
                        receipt.stream(), publisher -> publisher.listener().receipt(receipt));
            case LiveEffect.Drop drop -> logs.dropReceived(drop.handle());
            case LiveEffect.RestartLog restart ->
                logs.begin(restart.stream(), restart.offset(), restart.firstBoundary());
            case LiveEffect.RetireLog retire -> endpoints.removePublisher(retire.stream());
            case LiveEffect.DiscardLog discard -> {
                logs.discard(discard.stream());
                endpoints.removePublisher(discard.stream());
            }
            case LiveEffect.PublisherFailed failed -> publisherFailed(failed);
            case LiveEffect.SubscriberCountChanged count ->
                endpoints.withPublisher(
                        count.stream(), publisher -> publisher.listener().subscriberCountChanged(count.members()));
            case LiveEffect.SubscriptionReady ready ->
                endpoints.withSubscriberListener(ready.subscription(), subscriber -> subscriber.ready());
            case LiveEffect.SubscriptionInterrupted interrupted ->
                endpoints.withSubscriberListener(interrupted.subscription(), SubscriberListener::interrupted);
            case LiveEffect.SubscriptionFailed failed -> shell.failSubscription(failed.subscription(), failed.reason());
            case LiveEffect.StreamStarted started -> streamStarted(started);
            case LiveEffect.GapFound gap ->
                endpoints.withSubscription(
                        gap.subscription(),
                        local -> local.listenerAfterBreak(gap.stream()).gap(gap.stream(), gap.resume(), gap.reason()));
            case LiveEffect.StreamEnded ended ->
                endpoints.withSubscription(
                        ended.subscription(),
                        local -> local.listenerAfterBreak(ended.stream()).ended(ended.stream(), ended.cause()));
            case LiveEffect.DisconnectSubscription disconnect -> disconnectSubscription(disconnect);
            case LiveEffect.SubscriberDemoted demoted -> subscriberDemoted(demoted);
            case LiveEffect.StreamResumed _,
                    LiveEffect.NeighbourDemoted _,
                    LiveEffect.BlockedByReceiver _,
                    LiveEffect.DemotedByNeighbour _ -> events.accept(effect);
            case LiveEffect.LimitReached limit -> {
                shell.logLimitReached(limit);
                events.accept(limit);
            }
            case LiveEffect.FailLink fail -> failLink(fail);
        }
    }

    private void sendData(LiveEffect.SendData effect) {
        List<ByteBuf> bytes = logs.slices(effect.stream(), effect.from(), effect.bytes());
        if (ports.sendData(effect.link(), effect.alias(), effect.from(), effect.bytes(), bytes)) {
            shell.linkFilled();
        }
    }

    private void publisherFailed(LiveEffect.PublisherFailed effect) {
        LocalPublisher publisher = endpoints.removePublisher(effect.stream());
        if (publisher != null) {
            if (!publisher.wasAdmitted()) {
                logs.discard(effect.stream());
            }
            publisher.fail(effect.reason());
        }
    }

    private void streamStarted(LiveEffect.StreamStarted effect) {
        endpoints.withSubscription(
                effect.subscription(),
                local -> local.listenerAfterBreak(effect.stream())
                        .started(effect.stream(), effect.at(), effect.fromNumber()));
    }

    private void deliver(LiveEffect.Deliver effect) {
        // Flush the outgoing data first. The subscriber's listener may run on this thread, and must not delay
        // forwarding to other members.
        ports.flushData();
        endpoints.withSubscription(
                effect.subscription(), local -> local.deliver(effect.stream(), logs, effect.from(), effect.bytes()));
    }

    private void disconnectSubscription(LiveEffect.DisconnectSubscription effect) {
        events.accept(effect);
        shell.failSubscription(
                effect.subscription(),
                "the subscriber was too slow for " + effect.stream()
                        + ", and its policy for slow subscribers is to disconnect");
    }

    private void subscriberDemoted(LiveEffect.SubscriberDemoted effect) {
        events.accept(effect);
        endpoints.withSubscriberListener(
                effect.subscription(),
                subscriber -> subscriber.demoted(effect.stream(), Duration.ofNanos(effect.stalledNanos())));
    }

    @Override
    public long pausedNanos(long nowNanos) {
        return System.nanoTime() - nowNanos;
    }

    private void failLink(LiveEffect.FailLink effect) {
        LinkPorts.Port port = ports.of(effect.link());
        if (port != null) {
            ports.close(port.number);
            port.link.closeWithError(LinkReason.PROTOCOL_ERROR, effect.detail());
        }
    }
}
