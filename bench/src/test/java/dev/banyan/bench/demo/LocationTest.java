package dev.banyan.bench.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.tree.latency.City;
import dev.banyan.tree.latency.CityTable;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocationTest {
    private final CityTable table = CityTable.builtIn();

    @Test
    void theSameSeedGivesTheSamePlacesAndAnotherSeedOthers() {
        assertThat(Location.choose(table, 16, 7)).isEqualTo(Location.choose(table, 16, 7));
        assertThat(Location.choose(table, 16, 7)).isNotEqualTo(Location.choose(table, 16, 8));
    }

    @Test
    void allCitiesHaveNodeNamesOfTheirOwn() {
        List<String> names =
                table.cities().stream().map(City::name).map(Location::slug).toList();

        assertThat(names).doesNotHaveDuplicates().allMatch(name -> name.matches("[a-z0-9]+(-[a-z0-9]+)*"));
        assertThat(Location.choose(table, 64, 1)).extracting(Location::node).doesNotHaveDuplicates();
    }

    @Test
    void placesAreSpreadOverTheWorld() {
        for (long seed = 1; seed <= 40; seed++) {
            List<Location> places = Location.choose(table, 16, seed);
            assertThat(places)
                    .as("seed %d", seed)
                    .anyMatch(place -> place.city().longitude() < -50);
            assertThat(places)
                    .as("seed %d", seed)
                    .anyMatch(place -> place.city().longitude() > 90);
            assertThat(places)
                    .as("seed %d", seed)
                    .anyMatch(place -> place.city().latitude() < 0);
        }
    }

    @ParameterizedTest
    @CsvSource({"Zurich,zurich", "São Paulo,sao-paulo", "Xi'an,xi-an", "Ho Chi Minh City,ho-chi-minh-city"})
    void aNodeIsNamedLikeItsCity(String city, String node) {
        assertThat(Location.slug(city)).isEqualTo(node);
    }

    @Test
    void citiesAreSharedOnlyWhenAllAreTakenAndNeverWithTheSource() {
        List<Location> places = Location.choose(table, 250, 1);

        assertThat(places).extracting(Location::node).hasSize(250).doesNotHaveDuplicates();
        assertThat(places).extracting(Location::city).containsAll(table.cities());
        assertThat(places.subList(1, 250)).allMatch(place -> places.get(0).delayNanos(place) > 0);
        assertThat(places.get(249).label()).isEqualTo(places.get(249).city().name() + " 2");
    }

    @Test
    void moreThanTwoNodesPerCityAreRefused() {
        assertThatThrownBy(() -> Location.choose(table, 100_000, 1)).isInstanceOf(IllegalArgumentException.class);
    }
}
