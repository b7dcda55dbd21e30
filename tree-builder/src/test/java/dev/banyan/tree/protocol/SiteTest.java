package dev.banyan.tree.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SiteTest {
    @ParameterizedTest
    @CsvSource({
        "eu/a, eu/a, 0",
        "eu, eu/a, 1",
        "eu/a, eu, 2",
        "eu/a, eu/b, 2",
        "eu/a, eu/ab, 2",
        "eu/a, eu2/a, 3",
        "eu, us, 2",
        "'', us, 1"
    })
    void theDistanceCountsTheScopesThatDoNotContainTheOtherSite(String from, String to, int distance) {
        Site own = Site.labelled(from);
        Site other = Site.labelled(to);

        assertThat(own.distanceTo(other)).isEqualTo(distance);
        assertThat(own.scopes().stream().filter(scope -> !other.scopes().contains(scope)))
                .hasSize(distance);
    }

    @Test
    void slashesAndSpacesAroundLevelsMakeNoOtherSite() {
        assertThat(Site.labelled("/eu// zone-a /")).isEqualTo(Site.labelled("eu/zone-a"));
        assertThat(Site.labelled(" / ")).isEqualTo(Site.NONE);
    }

    @Test
    void theSitesOfARegionAreAdjacentInOrder() {
        assertThat(Stream.of("eu/b", "eu-west", "eu", "eu/a")
                        .map(Site::labelled)
                        .sorted()
                        .map(Site::path))
                .containsExactly("eu-west", "eu", "eu/a", "eu/b");
    }
}
