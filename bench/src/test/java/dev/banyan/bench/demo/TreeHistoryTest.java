package dev.banyan.bench.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.TreeSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TreeHistoryTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private final RecordingScreen screen = new RecordingScreen();
    private final TreeHistory history = new TreeHistory(
            List.of(
                    Worlds.node("Zurich").location(),
                    Worlds.node("Lima").location(),
                    Worlds.node("Bogota").location()),
            screen);

    @BeforeEach
    void count() {
        history.startCounting();
    }

    @Test
    void tellsWhoLostWhomAndWhereItWentAfterTheDeathHowSoon() {
        history.markKilled("bogota", NOW);
        history.addEvent("lima", new OverlayEvent.Orphaned(NOW.plusMillis(30), "bogota", "PARENT_LOST", "reset"));
        history.addEvent("lima", moved(NOW.plusMillis(412), "bogota", "zurich", true));

        assertThat(screen.story()).isEqualTo("Lima lost its parent Bogota; re-attached to Zurich after 412 ms");
        assertThat(history.parentLosses()).isEqualTo(1);
        assertThat(history.reattachments()).isEqualTo(1);
        assertThat(history.slowestReattachment()).isEqualTo(Duration.ofMillis(412));
    }

    @Test
    void aMoveToABetterParentIsNoRepair() {
        history.addEvent("lima", moved(NOW, "bogota", "zurich", false));

        assertThat(history.reattachments()).isZero();
        assertThat(screen.story()).isEmpty();
    }

    @Test
    void anOrphanIsRepairedWhateverTheCauseSays() {
        history.addEvent("lima", new OverlayEvent.Orphaned(NOW, "bogota", "PARENT_LOST", ""));
        history.addEvent("lima", new OverlayEvent.Orphaned(NOW, "bogota", "PARENT_LOST", ""));
        history.addEvent("lima", moved(NOW, "bogota", "zurich", false));

        assertThat(history.parentLosses()).isEqualTo(1);
        assertThat(history.reattachments()).isEqualTo(1);
    }

    @Test
    void whatHappenedBeforeCountingIsNotCounted() {
        history.addEvent("lima", new OverlayEvent.Orphaned(NOW, "bogota", "PARENT_LOST", ""));
        history.addEvent("lima", moved(NOW, "bogota", "zurich", true));
        history.startCounting();

        assertThat(history.parentLosses()).isZero();
        assertThat(history.reattachments()).isZero();
    }

    @Test
    void whatHappenedToTheDeadIsNotCounted() {
        history.addEvent("lima", new OverlayEvent.Orphaned(NOW, "bogota", "PARENT_LOST", ""));
        history.markKilled("lima", NOW);
        history.addEvent("lima", moved(NOW, "bogota", "zurich", true));

        assertThat(history.parentLosses()).isZero();
        assertThat(history.reattachments()).isZero();
    }

    @Test
    void theMostChildrenAtOnceAreRememberedAlsoThoseBeforeTheFirstEvent() {
        history.addSnapshot(standing("zurich", Optional.empty(), "lima"));
        history.addEvent("zurich", new OverlayEvent.ChildAttached(NOW, "bogota"));
        history.addEvent("zurich", new OverlayEvent.ChildDetached(NOW, "lima", "MOVED"));
        history.addSnapshot(standing("zurich", Optional.empty(), "lima"));

        assertThat(history.childrenMax()).isEqualTo(2);
    }

    @Test
    void aNodeAgreesOnceItsEventsHaveToldWhatItSays() {
        history.addSnapshot(standing("lima", Optional.of("bogota")));
        assertThat(history.confirmsAttached(standing("lima", Optional.of("bogota"))))
                .isTrue();

        history.markKilled("bogota", NOW);
        assertThat(history.confirmsAttached(standing("lima", Optional.of("bogota"))))
                .isFalse();
        history.addEvent("lima", new OverlayEvent.Orphaned(NOW, "bogota", "PARENT_LOST", ""));
        assertThat(history.confirmsAttached(standing("lima", Optional.of("zurich"))))
                .isFalse();
        history.addEvent("lima", moved(NOW, "bogota", "zurich", true));
        assertThat(history.confirmsAttached(standing("lima", Optional.of("zurich"))))
                .isTrue();
    }

    private static OverlayEvent moved(Instant at, String from, String to, boolean repair) {
        return new OverlayEvent.ParentChanged(
                at,
                Optional.of(from),
                Optional.of(to),
                "CAUSE",
                repair,
                Duration.ofMillis(55),
                Duration.ZERO,
                Duration.ZERO);
    }

    private static TreeSnapshot standing(String node, Optional<String> parent, String... children) {
        return new TreeSnapshot(
                "demo",
                node,
                Optional.of("zurich"),
                true,
                parent,
                Duration.ZERO,
                Duration.ZERO,
                OptionalDouble.empty(),
                4,
                List.of(children).stream()
                        .map(c -> new TreeSnapshot.Child(c, Duration.ZERO))
                        .toList(),
                List.of());
    }
}
