package dev.banyan.server.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.admin.json.JournalEntry;
import java.time.LocalDate;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventTextTest {
    private static final String AT = "2024-05-01T12:00:01.123456Z";

    private final EventText text = new EventText(ZoneOffset.UTC, LocalDate.of(2024, 5, 1));

    @Test
    void anotherParentHasItsReasonAndFigures() {
        JournalEntry entry = new JournalEntry(
                AT, "PARENT_CHANGED", "node-2", "node-4", "PARENT_LOST", "link reset", 0.42, 0.9, 312.2, null);

        assertThat(text.line(entry))
                .isEqualTo(
                        "12:00:01.123 parent node-2 -> node-4 (node-2 was lost: link reset), 312 ms without a parent,"
                                + " round trip 0.4 ms, 0.9 ms from the root");
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "PARENT_CHANGED,-,node-4,JOINED,'',parent node-4",
                "PARENT_CHANGED,-,-,JOINED,'',root of the tree",
                "PARENT_CHANGED,node-2,-,PARENT_LEFT,'','parent node-2 -> none, this node is the root (node-2 left the group)'",
                "PARENT_CHANGED,node-2,node-2,PARENT_LOST,'',parent node-2 recovered",
                "PARENT_CHANGED,node-2,node-4,CLOSER,'',parent node-2 -> node-4 (closer to the root)",
                "PARENT_CHANGED,node-2,node-4,TELEPORTED,'',parent node-2 -> node-4 (TELEPORTED)",
                "ORPHANED,node-2,-,BEACON_LOST,'',lost parent node-2 (no root heartbeat through node-2)",
                "TREE_IMPAIRED,-,node-5,-,what to do,tree degraded by node-5 (what to do)",
                "CHILD_ATTACHED,-,node-5,-,'',child node-5 attached",
                "CHILD_DETACHED,-,node-5,-,moved away,child node-5 detached (moved away)",
                "CHILD_DETACHED,-,a,-,a#1700000000000 closed the link: CLOSED_HERE: late,child a detached (a closed the link: late)",
                "CHILD_SUSPECTED,-,node-5,-,'',child node-5 is unresponsive",
                "CHILD_RECOVERED,-,node-5,-,'',child node-5 recovered",
                "ROOT_CHANGED,-,node-1,-,'',root node-1",
                "RECEIVER_DEMOTED,-,node-5,-,'',demoted slow receiver node-5",
                "RECEIVER_BLOCKS,-,node-5,-,'',blocked by slow receiver node-5",
                "MISSED,-,-,-,12 events,gap in the event log (12 events)",
                "CONTROL_LOST,-,-,-,'',evicted from the cluster",
                "CONTROL_RESTORED,-,-,-,'',rejoined the cluster",
                "ROLLOUT_TAKEN_OVER,ci,n1,-,generation 2 of shop,n1 took over a rollout from ci (generation 2 of shop)",
                "ROLLOUT_TAKEN_OVER,ci,ci,-,generation 2 of shop,ci resumed its rollout (generation 2 of shop)",
                "GROUP_REBUILT,-,-,-,an error,group restarted (an error)",
                "TELEPORTED,node-1,node-2,-,'',TELEPORTED from node-1 to node-2"
            })
    void eachKindHasItsWords(
            String kind,
            @Nullable String from,
            @Nullable String to,
            @Nullable String cause,
            String detail,
            String words) {
        assertThat(text.line(new JournalEntry(AT, kind, from, to, cause, detail, null, null, null, null)))
                .isEqualTo("12:00:01.123 " + words);
    }

    @Test
    void noTimeWithoutAParentIsNotTold() {
        JournalEntry entry = new JournalEntry(AT, "PARENT_CHANGED", "a", "b", "CLOSER", "", 41.4, 60.0, 0.0, null);

        assertThat(text.line(entry))
                .endsWith("parent a -> b (closer to the root), round trip 41 ms, 60 ms from the root");
    }

    @Test
    void anotherDayHasItsDate() {
        JournalEntry entry = new JournalEntry(
                "2024-04-30T23:59:59.999Z", "ROOT_CHANGED", null, "a", null, "", null, null, null, null);

        assertThat(text.line(entry)).isEqualTo("2024-04-30 23:59:59.999 root a");
    }

    @Test
    void aTimeThatIsNoneIsShownAsItIs() {
        assertThat(text.line(new JournalEntry("soon", "ROOT_CHANGED", null, "a", null, "", null, null, null, null)))
                .isEqualTo("soon root a");
    }
}
