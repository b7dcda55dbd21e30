package dev.banyan.server.admin.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CrossSiteTest {
    private static final Map<String, String> SITES = Map.of("a1", "a", "a2", "a", "b1", "b", "b2", "b");

    private static final SendReport.DryRun DRY_RUN = new SendReport.DryRun(
            null,
            List.of(
                    new SendReport.Shortfall("a2", 5),
                    new SendReport.Shortfall("b1", 100),
                    new SendReport.Shortfall("b2", 30)),
            List.of());

    private static Map<String, Long> estimate(String... dialOut) {
        return CrossSite.estimate(DRY_RUN, "a1", SITES, Set.of(dialOut)).bySite();
    }

    @Test
    void aSiteWithARelayReceivesOneCopy() {
        assertThat(estimate("a2", "b1")).isEqualTo(Map.of("b", 100L));
    }

    @Test
    void eachMemberOfASiteThatOnlyDialsOutReceivesItsOwnCopy() {
        assertThat(estimate("b1", "b2")).isEqualTo(Map.of("b", 130L));
    }

    @Test
    void theFileReturnsToTheSiteOfTheSourceIfThatOnlyDialsOut() {
        assertThat(estimate("a1", "a2")).isEqualTo(Map.of("a", 5L, "b", 100L));
    }
}
