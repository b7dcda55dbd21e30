package dev.banyan.server.mirror;

import dev.banyan.tree.config.Section;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Settings of {@code banyan.mirror}.
 *
 * @param port for clients that say which registry they mean; 0 for none
 * @param registries that clients may name there, by name
 * @param ports those where each stands for one registry
 * @param withoutOrigin whether cached content and the last known digests of tags are served during a registry outage
 */
public record MirrorSettings(
        int port, SortedMap<String, Registry> registries, SortedMap<Integer, Registry> ports, boolean withoutOrigin) {
    private static final Logger LOG = LoggerFactory.getLogger(MirrorSettings.class);

    private static final int PORT_MAX = 65_535;

    /** Reads and checks the section. */
    public static MirrorSettings from(Section section) {
        TreeMap<String, Registry> registries = new TreeMap<>();
        for (String text : section.texts("registries")) {
            Registry registry = registry(section, "registries", text);
            Registry other = registries.put(registry.name(), registry);
            if (other != null && !other.base().equals(registry.base())) {
                LOG.warn(
                        "banyan.mirror.registries names {} twice; using {}, not {}. Write NAME=URL to distinguish them",
                        registry.name(),
                        registry.base(),
                        other.base());
            }
        }
        TreeMap<Integer, Registry> ports = new TreeMap<>();
        for (Map.Entry<String, String> entry : section.textsByName("ports").entrySet()) {
            String port = entry.getKey();
            boolean isPort = port.matches("[1-9][0-9]{0,4}") && Integer.parseInt(port) <= PORT_MAX;
            if (!isPort) {
                throw section.bad(
                        "ports", "must have port numbers as keys, such as \"5001\" = \"ghcr.io\", was '" + port + "'");
            }
            ports.put(Integer.valueOf(port), registry(section, "ports", entry.getValue()));
        }
        int port = section.intBetween(0, PORT_MAX, "port");
        if (port > 0 && registries.isEmpty()) {
            throw section.bad("registries", "must list the registries to serve on port " + port + ", was empty");
        }
        return new MirrorSettings(port, registries, ports, section.flag("serve-without-origin", false));
    }

    private static Registry registry(Section section, String key, String text) {
        try {
            return Registry.parse(text);
        } catch (IllegalArgumentException e) {
            throw section.bad(key, String.valueOf(e.getMessage()));
        }
    }

    /** The registry of that name, if the mirror has it. */
    public Optional<Registry> registry(String name) {
        return Stream.concat(registries.values().stream(), ports.values().stream())
                .filter(registry -> registry.name().equals(name))
                .findFirst();
    }

    /** All ports to listen on. */
    List<Integer> allPorts() {
        List<Integer> all = new ArrayList<>(ports.keySet());
        if (port > 0) {
            all.add(port);
        }
        return all;
    }

    /** Whether there is a mirror at all. */
    public boolean isOn() {
        return !allPorts().isEmpty();
    }
}
