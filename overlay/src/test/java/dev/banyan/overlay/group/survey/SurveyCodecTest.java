package dev.banyan.overlay.group.survey;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.PlaceReason;
import dev.banyan.overlay.TreeSurvey;
import dev.banyan.tree.actor.Damage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SurveyCodecTest {
    private static final Instant AT = Instant.ofEpochMilli(1_700_000_000_123L);
    private static final TreeSurvey.Member RELAY = new TreeSurvey.Member(
            "b",
            Optional.of("a"),
            true,
            OptionalDouble.of(0.25),
            4,
            List.of(
                    new TreeSurvey.Neighbour("a", false, Duration.ofMillis(3), 10, 20),
                    new TreeSurvey.Neighbour("c", true, Duration.ZERO, 1L << 40, 0)));
    private static final OverlayEvent MOVED = new OverlayEvent.ParentChanged(
            AT,
            Optional.of("a"),
            Optional.of("d"),
            "IMPROVED",
            false,
            Duration.ofMillis(1),
            Duration.ofMillis(2),
            Duration.ofMillis(3),
            Optional.of(new PlaceReason(
                    "CHEAPEST",
                    Optional.of("a"),
                    Duration.ofMillis(4),
                    List.of(new PlaceReason.Option(
                            "e", "FULL", Duration.ofMillis(5), Duration.ofMillis(6), Duration.ofMillis(7))))));

    @Test
    void positionsSurviveEncoding() throws IOException {
        TreeSurvey.Member alone =
                new TreeSurvey.Member("z", Optional.empty(), false, OptionalDouble.empty(), 0, List.of());

        assertThat(SurveyCodec.decodePosition("b", SurveyCodec.encode(RELAY))).isEqualTo(RELAY);
        assertThat(SurveyCodec.decodePosition("z", SurveyCodec.encode(alone))).isEqualTo(alone);
    }

    @Test
    void changesSurviveEncoding() throws IOException {
        OverlayEvent lost = new OverlayEvent.Orphaned(AT, "a", "LINK_CLOSED", "connection reset");
        for (Optional<OverlayEvent> change :
                List.of(Optional.of(MOVED), Optional.of(lost), Optional.<OverlayEvent>empty())) {
            assertThat(SurveyCodec.decodeLastChange(SurveyCodec.encode(change))).isEqualTo(change);
        }
    }

    @Test
    void fieldsThatALaterVersionAppendsAreIgnored() throws IOException {
        byte[] bytes = SurveyCodec.encode(RELAY);

        assertThat(SurveyCodec.decodePosition("b", Arrays.copyOf(bytes, bytes.length + 9)))
                .isEqualTo(RELAY);
    }

    @Test
    void damagedResponsesAreDecodedOrRejected() {
        AtomicInteger rejected = new AtomicInteger();
        Damage.to(List.of(SurveyCodec.encode(RELAY), SurveyCodec.encode(Optional.of(MOVED))), (kind, bytes) -> {
            try {
                Object decoded =
                        kind == 0 ? SurveyCodec.decodePosition("b", bytes) : SurveyCodec.decodeLastChange(bytes);
                assertThat(decoded).isNotNull();
            } catch (IOException e) {
                rejected.incrementAndGet();
            }
        });
        assertThat(rejected).hasPositiveValue();
    }
}
