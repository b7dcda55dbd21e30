package dev.banyan.overlay.group.survey;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.PlaceReason;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LastPlacementTest {
    private static final OverlayEvent LOSS = new OverlayEvent.Orphaned(Instant.EPOCH, "a", "PARENT_LOST", "link reset");

    private final LastPlacement last = new LastPlacement();

    private static OverlayEvent.ParentChanged below(String parent, Optional<PlaceReason> reason) {
        return new OverlayEvent.ParentChanged(
                Instant.EPOCH,
                Optional.of("a"),
                Optional.of(parent),
                "PARENT_LOST",
                true,
                Duration.ofMillis(1),
                Duration.ofMillis(2),
                Duration.ZERO,
                reason);
    }

    private static Optional<PlaceReason> reason() {
        PlaceReason.Option other =
                new PlaceReason.Option("c", "FULL", Duration.ofMillis(1), Duration.ofMillis(2), Duration.ofMillis(3));
        return Optional.of(new PlaceReason("LEAST_COST", Optional.empty(), Duration.ofMillis(2), List.of(other)));
    }

    @Test
    void aLossCountsUntilThereIsAParentAgain() {
        OverlayEvent place = below("b", reason());
        last.onEvent(place);
        last.onEvent(LOSS);
        assertThat(last.event()).contains(LOSS);

        last.onEvent(below("b", Optional.empty()));

        assertThat(last.event()).as("the parent is heard again").contains(place);
    }

    @Test
    void whatIsToldToOthersIsWhatHappened() throws IOException {
        for (OverlayEvent event : List.of(LOSS, below("b", reason()))) {
            assertThat(SurveyCodec.decodeLastChange(SurveyCodec.encode(Optional.of(event))))
                    .contains(event);
        }
        assertThat(SurveyCodec.decodeLastChange(SurveyCodec.encode(Optional.empty())))
                .isEmpty();
    }
}
