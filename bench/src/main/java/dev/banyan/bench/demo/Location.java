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
 * @param node the name of the node: the label in small letters, digits and hyphens
 * @param label the name in the output: that of the city, with a number from the second node of a city on
 */
record Location(String node, String label, City city) {
    /** How many cities are looked at for each place; more spread the places wider. */
    private static final int CANDIDATES = 12;

    Location(String label, City city) {
        this(slug(label), label, city);
    }

    /**
     * Places spread over the world, the same for the same seed. Mitchell's best candidate (1991): of some random cities the one
     * that is farthest from all places so far.
     *
     * <p>A city gets a second node only when all cities have one. The first node stays alone in its city, because delays along the
     * tree are divided by the direct delay from it.
     *
     * @throws IllegalArgumentException if two nodes for each city are not enough
     */
    static List<Location> choose(CityTable table, int count, long seed) {
        int most = 2 * table.cities().size() - 1;
        if (count > most) {
            throw new IllegalArgumentException(count + " locations requested, but the table has room for only " + most);
        }
        List<City> free = new ArrayList<>(table.cities());
        RandomGenerator random = new SplittableRandom(seed);
        List<Location> places = new ArrayList<>();
        while (places.size() < count && !free.isEmpty()) {
            City best = free.get(random.nextInt(free.size()));
            for (int i = 1; i < CANDIDATES && !places.isEmpty(); i++) {
                City other = free.get(random.nextInt(free.size()));
                if (distanceToNearest(places, other) > distanceToNearest(places, best)) {
                    best = other;
                }
            }
            free.remove(best);
            places.add(new Location(best.name(), best));
        }
        for (int i = 1; places.size() < count; i++) {
            City shared = places.get(i).city();
            places.add(new Location(shared.name() + " 2", shared));
        }
        return places;
    }

    /** The one-way delay to another place as it is emulated, in nanoseconds. */
    long delayNanos(Location other) {
        return city.equals(other.city) ? 0 : city.guessRttNanos(other.city) / 2;
    }

    private static double distanceToNearest(List<Location> places, City city) {
        return places.stream()
                .mapToDouble(place -> place.city.distanceKm(city))
                .min()
                .orElse(Double.MAX_VALUE);
    }

    /** A city's name as a node's name: São Paulo becomes sao-paulo. */
    static String slug(String name) {
        return Normalizer.normalize(name, Normalizer.Form.NFD)
                .replaceAll("\\p{M}", "")
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^a-z0-9]+", "-")
                .replaceAll("^-|-$", "");
    }
}
