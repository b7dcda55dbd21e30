package dev.banyan.overlay.fetch.origin;

import com.typesafe.config.ConfigFactory;
import dev.banyan.tree.config.Section;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Settings of {@code banyan.origin}.
 *
 * @param directory of the cache; empty if there is none
 * @param bytesMax size limit of the cache
 */
public record OriginSettings(Optional<Path> directory, long bytesMax, HttpSettings http) {
    private static final String KEPT_IN_STATE = "content";

    /**
     * Reads and checks the section. Proxy and CA settings default to the environment of this process.
     *
     * @param stateDirectory holds the cache if no directory is set
     */
    public static OriginSettings from(Section section, Optional<Path> stateDirectory) {
        return new OriginSettings(
                section.optionalPath("directory").or(() -> stateDirectory.map(state -> state.resolve(KEPT_IN_STATE))),
                section.bytesBetween(0, Long.MAX_VALUE, "limit"),
                HttpSettings.from(section, System.getenv()));
    }

    /** The settings of a command that has no node configuration. */
    public static OriginSettings defaults() {
        return from(
                Section.at(ConfigFactory.defaultReference(OriginSettings.class.getClassLoader()), "banyan.origin"),
                Optional.empty());
    }

    /** The PEM file of additional CA certificates: the setting, else {@code SSL_CERT_FILE}. */
    public Optional<Path> caFile() {
        return http.caFile();
    }
}
