package dev.banyan.overlay.node.control;

import dev.banyan.overlay.group.seed.core.RememberedNetwork;
import dev.banyan.overlay.group.seed.core.SeedAddress;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.tree.config.Names;
import dev.banyan.tree.protocol.Connectivity;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The format of the file {@code contacts} in a state directory: a line with the format version, a line with the edge seeds that were configured,
 * and a line {@code NAME HOST:PORT} for each contact (a member to try if the seeds are unreachable).
 * A node behind NAT adds the line {@code public address ADDRESS}, which release 0.2.0 skips.
 */
final class ContactsFile {
    private static final String FORMAT = "banyan-contacts 1";
    private static final String SEEDS = "seeds";
    private static final String PUBLIC_ADDRESS = "public address ";

    private ContactsFile() {}

    static String format(List<String> seeds, RememberedNetwork network) {
        StringBuilder text = new StringBuilder(FORMAT).append('\n').append(SEEDS);
        seeds.forEach(seed -> text.append(' ').append(seed));
        text.append('\n');
        if (!network.publicAddress().isEmpty()) {
            text.append(PUBLIC_ADDRESS).append(network.publicAddress()).append('\n');
        }
        for (SeedAddress contact : network.contacts()) {
            // The name and address come from peers, so write a line only if it parses back to the same contact.
            contact.name()
                    .map(name -> name + " " + contact.address())
                    .filter(line -> parseContact(line).equals(Optional.of(contact)))
                    .ifPresent(line -> text.append(line).append('\n'));
        }
        return text.toString();
    }

    /**
     * Returns the contacts, skipping damaged lines. Returns no contacts if {@code seeds} and the file's seeds are both
     * non-empty and have none in common: the node may have been moved to another cluster, and must not bridge the two
     * clusters.
     *
     * @throws IllegalArgumentException if the format is unknown
     */
    static RememberedNetwork parseLines(List<String> lines, List<String> seeds) {
        if (lines.size() < 2 || !lines.get(0).equals(FORMAT)) {
            throw new IllegalArgumentException("it does not start with '" + FORMAT + "'");
        }
        List<String> formerSeeds =
                Arrays.stream(lines.get(1).split(" ", -1)).skip(1).toList();
        if (!formerSeeds.isEmpty() && !seeds.isEmpty() && Collections.disjoint(formerSeeds, seeds)) {
            return RememberedNetwork.NONE;
        }
        List<SeedAddress> contacts = new ArrayList<>();
        lines.subList(2, lines.size()).forEach(line -> parseContact(line).ifPresent(contacts::add));
        String publicAddress = lines.stream()
                .filter(line -> line.startsWith(PUBLIC_ADDRESS))
                .map(line -> line.substring(PUBLIC_ADDRESS.length()))
                .filter(Connectivity::isAddress)
                .findFirst()
                .orElse("");
        return new RememberedNetwork(contacts, publicAddress);
    }

    private static Optional<SeedAddress> parseContact(String line) {
        String[] fields = line.split(" ", -1);
        if (fields.length != 2 || !Names.NODE.matcher(fields[0]).matches()) {
            return Optional.empty();
        }
        try {
            DataAddress.parse(fields[1]);
            return Optional.of(SeedAddress.of(fields[0], fields[1]));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
