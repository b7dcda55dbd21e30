package dev.banyan.overlay.engine.live.core;

import static dev.banyan.overlay.engine.live.core.OneNode.SUBSCRIPTION;
import static dev.banyan.overlay.engine.live.core.OneNode.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member subscribes below a relay that is at its topic limit. */
class RefusedMemberTest extends LinkedCores {
    private final Node root = node("root").leads();
    private final Node middle = node("middle").joins(root);
    private final Node relay = new Node("relay", "banyan.live.topic-limit = 1");
    private final Node member = node("member");
    private int publishers;

    RefusedMemberTest() {
        relay.joins(middle).subscribes("first");
        member.joins(relay).subscribes(TOPIC);
    }

    private List<NodeId> namedInAReceipt(Node publisher, String topic) {
        run(1);
        StreamId stream = new StreamId(topic, publisher.id, ++publishers);
        LiveCore core = publisher.core;
        publisher.effects.clear();
        publisher.apply(core.publisherOpened(++now, stream));
        publisher.apply(core.published(++now, stream, 10, new StreamPosition(1, 10), StreamPosition.UNKNOWN));
        publisher.apply(core.receiptRequested(++now, stream, 1, 10));
        run(1);
        List<LiveEffect.ReceiptReady> receipts = OneNode.only(LiveEffect.ReceiptReady.class, publisher.effects);
        assertThat(receipts).hasSize(1);
        return receipts.get(0).departed().stream().map(Departed::member).toList();
    }

    @Test
    void everyReceiptOfTheTopicNamesIt() {
        assertThat(namedInAReceipt(root, TOPIC)).containsExactly(member.id);
        run(60);
        assertThat(namedInAReceipt(middle, TOPIC)).containsExactly(member.id);
        assertThat(namedInAReceipt(root, "another")).isEmpty();
    }

    @Test
    void isNamedWhenThereAreTooManyRefusalsToReportByTopic() {
        Node busy = node("busy").joins(relay);
        for (int i = 1; i <= 1024; i++) {
            busy.apply(busy.core.subscribed(++now, i, "topic" + i, StartAt.LATEST, SlowPolicy.BLOCK, _ -> false));
        }
        Node late = node("late").joins(relay);
        late.subscribes("last");

        assertThat(namedInAReceipt(root, "last")).contains(late.id);
        assertThat(namedInAReceipt(root, "topic999")).contains(busy.id);
        assertThat(namedInAReceipt(root, TOPIC)).contains(member.id);

        busy.disappears(true);
        run(5);
        assertThat(namedInAReceipt(root, "last")).containsExactly(late.id);
        assertThat(namedInAReceipt(root, "another")).isEmpty();
    }

    @Test
    void aNewRootNamesIt() {
        Node next = node("next").leads();
        root.disappears(true);
        middle.joins(next);

        assertThat(namedInAReceipt(next, TOPIC)).containsExactly(member.id);
    }

    @Test
    void isNotNamedAfterItUnsubscribes() {
        member.apply(member.core.unsubscribed(++now, SUBSCRIPTION));

        assertThat(namedInAReceipt(root, TOPIC)).isEmpty();
    }

    @Test
    void isNotNamedAfterItCrashes() {
        member.disappears(true);
        run(5);

        assertThat(namedInAReceipt(root, TOPIC)).isEmpty();
    }

    @Test
    void isNotNamedAfterItsTopicIsAdmitted() {
        relay.apply(relay.core.unsubscribed(++now, SUBSCRIPTION));
        run(1);

        assertThat(namedInAReceipt(member, TOPIC)).isEmpty();
    }
}
