package dev.banyan.server.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.admin.json.CrossSite;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class CrossSiteTextTest {
    @Test
    void nothingIsPrintedWithoutAMeasurement() {
        assertThat(CrossSiteText.of(null)).isEmpty();
        assertThat(CrossSiteText.of(CrossSite.UNMEASURED)).isEmpty();
    }

    @Test
    void anIncompleteTotalSaysHowManyMembersAreMissing() {
        CrossSite traffic = new CrossSite(3_000_000L, new TreeMap<>(Map.of("", 1_000_000L, "eu/a", 2_000_000L)), 2);

        assertThat(CrossSiteText.of(traffic))
                .contains(
                        "between sites: 3.0 MB (1.0 MB to members without a site, 2.0 MB into eu/a); 2 members did not report");
    }
}
