package dev.banyan.overlay.group.events;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.OverlayEvent;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class JournalTest {
    private static final Instant AT = Instant.EPOCH;

    private final Journal journal = new Journal(4);

    @Test
    void keepsTheNewestInTheirOrder() {
        journal.add(child("a"));
        journal.add(member("b"));
        journal.add(child("c"));
        journal.add(member("d"));
        journal.add(child("e"));

        assertThat(journal.events()).containsExactly(member("b"), child("c"), member("d"), child("e"));
    }

    @Test
    void membersThatComeDoNotPushOutWhatHappenedToTheNodeItself() {
        journal.add(child("a"));
        for (int i = 0; i < 100; i++) {
            journal.add(member("m" + i));
        }

        assertThat(journal.events()).containsExactly(child("a"), member("m97"), member("m98"), member("m99"));
    }

    private static OverlayEvent child(String name) {
        return new OverlayEvent.ChildAttached(AT, name);
    }

    private static OverlayEvent member(String name) {
        return new OverlayEvent.MemberAttached(AT, name, "root");
    }
}
