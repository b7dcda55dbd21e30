package dev.banyan.overlay.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.TransferTraffic.Link;
import dev.banyan.overlay.engine.bulk.TransferSnapshot.Exported;
import dev.banyan.overlay.engine.bulk.TransferSnapshot.Received;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TrafficSurveyTest {
    private static final String SENDER = TrafficSurvey.encode(
            1, Map.of(), Map.of(new NodeId("b1", 7, "h:1"), new Exported(500, Site.labelled("new york"))));

    private static SurveyedTraffic survey(Map<String, String> responses) {
        return TrafficSurvey.mergeResponses(
                new GatheredAnswers<>(new TreeMap<>(responses), List.of(), List.of()), new TreeMap<>());
    }

    private static String recipient(long incarnation, long bytes) {
        return TrafficSurvey.encode(incarnation, Map.of("a1", new Received(bytes, true)), Map.of());
    }

    @Test
    void theSenderReportsForARecipientThatHasFailed() {
        SurveyedTraffic survey = survey(Map.of("a1", SENDER));

        assertThat(survey.traffic().links()).containsExactly(new Link("a1", "b1", 500, true));
        assertThat(survey.sites()).containsEntry("b1", "new york");
    }

    @Test
    void bothIncarnationsOfARestartedRecipientCount() {
        assertThat(survey(Map.of("a1", SENDER, "b1", recipient(8, 40)))
                        .traffic()
                        .links())
                .containsExactly(new Link("a1", "b1", 540, true));
    }

    @Test
    void aLinkThatBothEndsReportCountsOnce() {
        for (String response : List.of(recipient(7, 480), "480 a1 true")) {
            assertThat(survey(Map.of("a1", SENDER, "b1", response)).traffic().links())
                    .containsExactly(new Link("a1", "b1", 480, true));
        }
    }
}
