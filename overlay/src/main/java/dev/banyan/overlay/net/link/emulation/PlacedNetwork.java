package dev.banyan.overlay.net.link.emulation;

import com.typesafe.config.ConfigUtil;
import dev.banyan.tree.config.BitRate;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.latency.CityTable;
import dev.banyan.tree.latency.LatencyMatrix;
import dev.banyan.tree.table.MatrixFile;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Emulates nodes at geographic locations. The delay between two nodes is half the round-trip time between their
 * locations, derived from the great-circle distance or from a matrix of measurements. Nodes without a location have no
 * delay.
 */
public final class PlacedNetwork implements EmulatedNetwork {
    private final LatencyMatrix matrix;
    private final Map<String, Integer> matrixIndexByNode;
    private final long uplinkBitsPerSecond;

    private PlacedNetwork(LatencyMatrix matrix, Map<String, Integer> matrixIndexByNode, long uplinkBitsPerSecond) {
        this.matrix = matrix;
        this.matrixIndexByNode = matrixIndexByNode;
        this.uplinkBitsPerSecond = uplinkBitsPerSecond;
    }

    /**
     * Creates the network that {@code banyan.emulation} configures. Returns {@link EmulatedNetwork#NONE} if emulation
     * is not enabled.
     *
     * @throws com.typesafe.config.ConfigException if a location is unknown or the matrix cannot be read; the message
     *     names the key
     */
    public static EmulatedNetwork from(Section section) {
        if (!section.flag("enabled")) {
            return NONE;
        }
        LatencyMatrix matrix = matrix(section);
        SortedMap<String, Integer> matrixIndexByNode = new TreeMap<>();
        section.textsByName("places")
                .forEach((node, place) -> matrixIndexByNode.put(
                        node,
                        matrix.indexOf(place)
                                .orElseThrow(() -> section.invalid(
                                        ConfigUtil.joinPath("places", node),
                                        "must be a city in the built-in table, or a name in the latency"
                                                + " matrix if one is set, was '" + place + "'"))));
        return new PlacedNetwork(matrix, matrixIndexByNode, section.bitRate(0, BitRate.MAX_BITS_PER_SECOND, "uplink"));
    }

    /** The round-trip times between the built-in cities, computed on first use and shared by the nodes of a JVM. */
    private static final class Cities {
        static final LatencyMatrix MATRIX = CityTable.builtIn().toMatrix();
    }

    private static LatencyMatrix matrix(Section section) {
        String file = section.optionalText("matrix");
        if (file.isEmpty()) {
            return Cities.MATRIX;
        }
        try {
            return MatrixFile.read(Path.of(file));
        } catch (IllegalArgumentException e) {
            throw section.invalid(
                    "matrix",
                    "must be a file with a matrix of round-trip times, was '" + file + "': " + e.getMessage());
        } catch (NoClassDefFoundError e) {
            throw section.invalid(
                    "matrix", "must be empty without jackson-dataformat-csv on the class path, was '" + file + "'");
        }
    }

    @Override
    public long oneWayNanos(String fromNodeName, String toNodeName) {
        Integer from = matrixIndexByNode.get(fromNodeName);
        Integer to = matrixIndexByNode.get(toNodeName);
        return from == null || to == null ? 0 : matrix.rttNanos(from, to) / 2;
    }

    @Override
    public long uplinkBitsPerSecond(String nodeName) {
        return uplinkBitsPerSecond;
    }
}
