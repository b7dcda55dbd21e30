package dev.banyan.overlay.group.enrol;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import dev.banyan.overlay.net.link.Hosts;
import dev.banyan.overlay.net.link.ListenSettings;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Updates the addresses that enrolment has put into a configuration. Values that the operator has chosen or edited stay. Blocking. */
final class AddressRefresh {
    private static final String CONFIG_ORIGIN = "detected at startup";
    private static final String SEED_NODES = "banyan.seed-nodes";
    private static final String EDGE_SEEDS = "banyan.edge-seeds";
    private static final List<String> HOST_KEYS = List.of(
            "banyan.link.host", "banyan.link.advertised-host", "banyan.control.host", "banyan.control.advertised-host");

    private AddressRefresh() {}

    /**
     * If the certificate issuer has moved, adds its new addresses to the edge seeds. If this node's address was
     * detected automatically and the machine no longer has it, detects a new one. An address that the machine still has
     * is kept, because tokens and other nodes refer to it.
     *
     * @param detector returns the local address from which the given peers are reached
     */
    static Config apply(Config config, IdentityDirectory identity, Function<List<String>, Optional<String>> detector)
            throws IOException {
        List<String> seeds = identity.enrolmentSettings().getStringList("edge-seeds");
        List<String> issuerAddresses =
                identity.issuer().map(IssuerLocation::addresses).orElse(List.of());
        List<String> peers = Stream.concat(issuerAddresses.stream(), seeds.stream())
                .distinct()
                .toList();
        boolean hasIssuerMoved = !seeds.containsAll(issuerAddresses)
                && config.getAnyRef(EDGE_SEEDS).equals(seeds);
        Config current = hasIssuerMoved ? with(config, EDGE_SEEDS, peers) : config;
        return identity.address()
                .filter(address -> address.detected() && Hosts.isUnassignedAddress(address.host()))
                .flatMap(lost -> detector.apply(peers).map(found -> replaceHost(current, lost.host(), found)))
                .orElse(current);
    }

    /** Replaces a host in the listen settings and in this node's own entry among the seed nodes. */
    private static Config replaceHost(Config config, String from, String to) {
        Config moved = config;
        for (String key : HOST_KEYS) {
            moved = config.getAnyRef(key).equals(from) ? with(moved, key, to) : moved;
        }
        // Update the seed list too: a lone seed creates the cluster only if it finds its own address there.
        String before = controlAddress(config);
        String after = controlAddress(moved);
        return with(
                moved,
                SEED_NODES,
                Section.at(config, "banyan").texts("seed-nodes").stream()
                        .map(seed -> seed.equals(before) ? after : seed)
                        .toList());
    }

    private static String controlAddress(Config config) {
        ListenSettings control = ListenSettings.from(Section.at(config, "banyan.control"));
        return control.advertisedAddress(control.port());
    }

    private static Config with(Config config, String key, Object value) {
        return config.withValue(key, ConfigValueFactory.fromAnyRef(value, CONFIG_ORIGIN));
    }
}
