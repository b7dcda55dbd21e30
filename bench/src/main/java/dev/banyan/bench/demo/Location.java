package dev.banyan.bench.demo;

import dev.banyan.tree.latency.City;
import dev.banyan.tree.latency.CityTable;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * A node and the city that it is placed in.
 *
 * @param node the name of the node: the label in lower-case letters, digits and hyphens
 * @param label the name in the output: the city's name, followed by "2" for the second node in a city
 */
record Location(String node, String label, City city) {
    /** The number of random cities from which each location is chosen. A higher number spreads the locations more widely. */
    private static final int CANDIDATES = 12;

    Location(String label, City city) {
        this(slug(label), label, city);
    }

    /**
     * Spreads locations over the world, deterministically, by Mitchell's best-candidate algorithm (1991): each step
     * samples several random cities, and picks the one farthest from the earlier locations.
     *
     * <p>A city gets a second node only when all cities have one. The first node stays alone in its city, because
     * delays along the tree are divided by the direct delay from that node, and the delay within a city is zero.
     *
     * @throws IllegalArgumentException if {@code count} exceeds one node in the first city plus two in each other
     */
    static List<Location> choose(CityTable table, int count, long seed) {
        int countMax = 2 * table.cities().size() - 1;
        if (count > countMax) {
            throw new IllegalArgumentException(
                    count + " locations requested, but the table has room for only " + countMax);
        }
        List<City> unusedCities = new ArrayList<>(table.cities());
        RandomGenerator random = new SplittableRandom(seed);
        List<Location> locations = new ArrayList<>();
        while (locations.size() < count && !unusedCities.isEmpty()) {
            City best = unusedCities.get(random.nextInt(unusedCities.size()));
            for (int i = 1; i < CANDIDATES && !locations.isEmpty(); i++) {
                City other = unusedCities.get(random.nextInt(unusedCities.size()));
                if (distanceToNearest(locations, other) > distanceToNearest(locations, best)) {
                    best = other;
                }
            }
            unusedCities.remove(best);
            locations.add(new Location(best.name(), best));
        }
        for (int i = 1; locations.size() < count; i++) {
            City shared = locations.get(i).city();
            locations.add(new Location(shared.name() + " 2", shared));
        }
        return locations;
    }

    /** Returns the emulated one-way delay to another location. */
    long delayNanos(Location other) {
        return city.equals(other.city) ? 0 : city.estimateRttNanos(other.city) / 2;
    }

    private static double distanceToNearest(List<Location> locations, City city) {
        return locations.stream()
                .mapToDouble(location -> location.city.distanceKm(city))
                .min()
                .orElse(Double.MAX_VALUE);
    }

    /** Converts a city's name to a node name: São Paulo becomes sao-paulo. */
    static String slug(String name) {
        return Normalizer.normalize(name, Normalizer.Form.NFD)
                .replaceAll("\\p{M}", "")
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9]+", "-")
                .replaceAll("^-|-$", "");
    }
}
