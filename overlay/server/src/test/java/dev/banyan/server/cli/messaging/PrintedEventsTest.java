package dev.banyan.server.cli.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrintedEventsTest {
    private long inPipe;

    @Test
    void acknowledgesOnlyTheLinesThatHaveLeftThePipe() {
        PrintedEvents events = new PrintedEvents(() -> inPipe);
        List<String> acknowledged = new ArrayList<>();
        for (String line : List.of("a", "b", "c")) {
            events.recordLine(line);
            events.recordEvent(line);
        }

        for (long unread : new long[] {6, 4, 3, 0}) {
            inPipe = unread;
            events.acknowledge(acknowledged::add);
        }

        assertThat(acknowledged).containsExactly("a", "c");
    }
}
