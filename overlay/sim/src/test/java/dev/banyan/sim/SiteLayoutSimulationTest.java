package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.Site;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Labels and networks that are less regular than three sites with a full mesh between them. */
@Tag("long")
class SiteLayoutSimulationTest {
    private static final long FILE = 4 << 20;

    static LongStream seeds() {
        return SimGroups.seeds(3);
    }

    private static SitedGroup labelled(long seed, String first, String second, String third) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, 24);
        Map<String, String> labels = Map.of("site-1", first, "site-2", second, "site-3", third);
        sited.group.setSites(
                member -> Site.labelled(labels.get(sited.sites.siteOf(member).path())));
        return sited.formed();
    }

    private static TransferId sendToAll(SitedGroup sited, int source) {
        sited.sites.resetCounts();
        TransferId id = sited.send(source, FILE);
        assertThat(sited.awaitOutcome(source, id).verifiedCount())
                .as(sited.rerun())
                .isEqualTo(sited.members - 1);
        return id;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void pathsOfDifferentDepthsAreDifferentSites(long seed) {
        SitedGroup sited = labelled(seed, "eu", "/eu/a/", "eu/a/rack-1");
        for (int source : List.of(0, 1, 2)) {
            sendToAll(sited, source);
            sited.assertCopies(source, FILE, 1.05, 0);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void namesThatShareAPrefixOrALastLevelAreDifferentSites(long seed) {
        SitedGroup sited = labelled(seed, "dc1/rack", "dc10/rack", "dc1-b/rack");
        sendToAll(sited, 1);
        sited.assertCopies(1, FILE, 1.05, 0);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSiteForEachMemberDoesNotMakeTheSourceSendToEach(long seed) {
        SitedGroup sited = new SitedGroup(seed, 1, 1, 60);
        sited.group.setSites(member -> Site.labelled("host-" + member));
        TransferId id = sendToAll(sited.formed(), 7);
        assertThat(sited.sentBy(7, id)).as(sited.rerun()).isLessThan((long) (1.15 * FILE));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void labelsAreIntroducedByARollingRestart(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, 12).unlabelled();
        SimGroups.grown(sited.group, sited.members, Duration.ofSeconds(2), 1, Duration.ofSeconds(30));
        sited.group.setSites(sited.sites::siteOf);
        for (int member = sited.members - 1; member >= 0; member--) {
            sited.group.leave(member);
            sited.simulation.runFor(Duration.ofSeconds(3));
            sited.group.join(member, 0);
            sited.simulation.runFor(Duration.ofSeconds(3));
            if (member % 4 == 0) {
                sendToAll(sited, 1);
            }
        }
        sendToAll(sited.settled(), 1);
        sited.assertCopies(1, FILE, 1.05, 0);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void branchesThatReachOnlyTheHeadOfficeGetTheFile(long seed) {
        SitedGroup sited = new SitedGroup(seed, 3, 1, 24);
        sited.simulation.partition(sited.sites.membersOf("site-2"), sited.sites.membersOf("site-3"));
        sited.formed();
        sendToAll(sited, 0);
        sited.assertCopies(0, FILE, 1.05, 0);
        // From a branch, the stripes that are planned through the other branch arrive only after the timeout.
        sendToAll(sited, 1);
        sited.assertCopies(1, FILE, 2, 0);
    }
}
