package dev.banyan.tree.latency;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** World cities with their coordinates, used as the locations of simulated and emulated nodes. Immutable. */
public final class CityTable {
    private static final String RESOURCE = "cities.csv";
    private static final String HEADER = "name,country,lat,lon";

    private final List<City> cities;
    private final Map<String, City> byName = new TreeMap<>();

    private CityTable(List<City> cities) {
        this.cities = List.copyOf(cities);
        this.cities.forEach(city -> byName.put(city.name(), city));
    }

    /** Returns the built-in table, whose coordinates are accurate to about a kilometre. */
    public static CityTable builtIn() {
        return BuiltInHolder.TABLE;
    }

    /**
     * Parses a table that consists of the header {@code name,country,lat,lon} and one city per line.
     *
     * @param source the name of the input, for error messages
     * @throws IllegalArgumentException if a line is invalid; the message names the line
     */
    public static CityTable parse(String source, List<String> lines) {
        if (lines.isEmpty() || !lines.getFirst().strip().equals(HEADER)) {
            throw new IllegalArgumentException(source + ", line 1: must be '" + HEADER + "'");
        }
        List<City> cities = new ArrayList<>();
        Map<String, Integer> lineByCity = new TreeMap<>();
        for (int i = 1; i < lines.size(); i++) {
            if (lines.get(i).isBlank()) {
                continue;
            }
            City city = parseCity(source + ", line " + (i + 1), lines.get(i));
            Integer earlierLine = lineByCity.put(city.name(), i + 1);
            if (earlierLine != null) {
                throw new IllegalArgumentException(source + ", line " + (i + 1) + ": city '" + city.name()
                        + "' already appears in line " + earlierLine);
            }
            cities.add(city);
        }
        return new CityTable(cities);
    }

    /** All cities in the order of the table. */
    public List<City> cities() {
        return cities;
    }

    /** The city of this name. */
    public Optional<City> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** Returns the estimated round-trip times between all cities. */
    public LatencyMatrix toMatrix() {
        int size = cities.size();
        long[] rttNanos = new long[size * size];
        for (int i = 0; i < size; i++) {
            for (int j = 0; j < i; j++) {
                long rtt = cities.get(i).estimateRttNanos(cities.get(j));
                rttNanos[i * size + j] = rtt;
                rttNanos[j * size + i] = rtt;
            }
        }
        return new LatencyMatrix(cities.stream().map(City::name).toList(), rttNanos, 0);
    }

    private static City parseCity(String where, String line) {
        String[] fields = line.strip().split(",", -1);
        if (fields.length != 4) {
            throw new IllegalArgumentException(
                    where + ": must have 4 fields, has " + fields.length + ": '" + line + "'");
        }
        try {
            return new City(
                    fields[0].strip(), fields[1].strip(), Double.parseDouble(fields[2]), Double.parseDouble(fields[3]));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(where + ": " + e.getMessage(), e);
        }
    }

    /** Loads the resource on first use. */
    private static final class BuiltInHolder {
        private static final CityTable TABLE = parse(RESOURCE, lines());

        private static List<String> lines() {
            InputStream stream = CityTable.class.getResourceAsStream(RESOURCE);
            if (stream == null) {
                throw new IllegalStateException("the resource " + RESOURCE + " of " + CityTable.class.getName()
                        + " is missing; rebuild Banyan");
            }
            try (BufferedReader reader = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
                return reader.lines().toList();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
