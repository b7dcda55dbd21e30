package dev.banyan.overlay.topic.store;

import static dev.banyan.overlay.topic.store.StoreMessage.ANY_TIME;
import static dev.banyan.overlay.topic.store.StoreRig.stream;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.net.route.Destination;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a faulty peer can send. */
class MalformedMessagesTest {
    @Test
    void aMalformedRequestIsRefusedAndIsNoFailureOfTheStore(@TempDir Path directory) {
        String pattern = new TopicFilter("a.*").key();
        List<StoreMessage> requests = Arrays.asList(
                null,
                new StoreMessage.Confirm(null, 1, 1),
                new StoreMessage.Read(new StreamKey("orders.eu", null), 1, 1, ANY_TIME),
                new StoreMessage.ReadMany(Collections.singletonList(null)),
                new StoreMessage.FindStamps(null),
                new StoreMessage.FindNumbers(Collections.singletonList(null), 1),
                new StoreMessage.ReadLog(null, 0, 0),
                new StoreMessage.ListStreams(List.of("orders.eu"), 0, Long.MAX_VALUE, null, false),
                new StoreMessage.ListStreams(List.of(pattern.replace("a.*", "")), 0, 0, Set.of(), false),
                new StoreMessage.ListStreams(Collections.nCopies(1000, pattern), 0, 0, Set.of(), false),
                new StoreMessage.ApplyPurges(Collections.singletonList(null)),
                new StoreMessage.ApplyPurges(Collections.nCopies(1000, new Purge("a", 1, "p", 0, ""))),
                new StoreMessage.ApplyPurges(List.of(new Purge("a", 1, "p".repeat(100_000), 0, ""))));
        try (LoneStore node = new LoneStore(directory)) {
            node.start();
            node.write(1, 1);
            node.store.setHoldsReads(true);

            assertThat(requests).map(node::ask).containsOnly(new StoreMessage.Failed("the request is malformed"));
            assertThat(node.store.status().failures()).isZero();
        }
    }

    @Test
    void aConfirmationWithoutRangesAnswersNothing() {
        StoreMessage request = new StoreMessage.Confirm(stream(1), 1, 1);

        assertThat(List.of(
                        new StoreMessage.Confirmed(null, 0, "", 0),
                        new StoreMessage.Confirmed(new NumberRanges(null), 0, "", 0),
                        new StoreMessage.Confirmed(new NumberRanges(Collections.singletonList(null)), 0, "", 0),
                        new StoreMessage.Clock(1),
                        new StoreMessage.Purged(1, List.of(), Map.of())))
                .noneMatch(response -> response.isValidResponseTo(request));
    }

    @Test
    void emptySegmentsCountTowardsTheLimitOfIncompleteMessages(@TempDir Path directory) throws Exception {
        try (StoreRig rig = new StoreRig(directory)) {
            SegmentAssembler parts = new SegmentAssembler(rig.context.host, null, 100_000);
            Destination.Path from = new Destination.Path(List.of(1));
            parts.add(from, new Segment(Segment.REQUEST, 0, 0, ByteBuffer.allocate(1)));

            for (int call = 1; call <= 1000; call++) {
                parts.add(from, new Segment(Segment.REQUEST, call, 0, ByteBuffer.allocate(0)));
            }

            assertThat(parts.add(from, new Segment(Segment.REQUEST | Segment.LAST, 0, 1, ByteBuffer.allocate(1))))
                    .isNull();
        }
    }
}
