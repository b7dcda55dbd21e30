package dev.banyan.overlay.files.fetch.origin;

import com.typesafe.config.ConfigFactory;
import dev.banyan.tree.config.Section;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Settings of {@code banyan.origin}.
 *
 * @param directory the directory of the cache; empty if there is none
 * @param bytesMax size limit of the cache
 * @param segmentBytes the size of the segments in which nodes share content that is too large for the cache; 1 MiB to 1
 *     GiB
 * @param reuseAuthorization how long the mirrors reuse the origin's authorization of a request; zero to 60 s
 * @param tls the CAs and client certificates of individual servers
 */
public record OriginSettings(
        Optional<Path> directory,
        long bytesMax,
        int segmentBytes,
        Duration reuseAuthorization,
        HttpSettings http,
        TlsFiles.Source tls) {
    private static final String DEFAULT_SUBDIRECTORY = "content";

    /**
     * Reads and checks the section. Proxy and CA settings default to the environment of this process.
     *
     * @param stateDirectory the parent of the cache's directory, unless the section sets that directory
     */
    public static OriginSettings from(Section section, Optional<Path> stateDirectory) {
        return new OriginSettings(
                directory(section, stateDirectory),
                section.bytesBetween(0, Long.MAX_VALUE, "limit"),
                (int) section.bytesBetween(1 << 20, 1 << 30, "segment-size", 64 << 20),
                section.durationBetween(Duration.ZERO, Duration.ofSeconds(60), "reuse-authorization", Duration.ZERO),
                HttpSettings.from(section, System.getenv()),
                new TlsFiles.Directory(section.optionalPath("certificates-directory", "")));
    }

    /** Returns these settings with further certificates of individual servers. */
    public OriginSettings withTls(TlsFiles.Source more) {
        return new OriginSettings(
                directory,
                bytesMax,
                segmentBytes,
                reuseAuthorization,
                http,
                server -> tls.of(server).mergedWith(more.of(server)));
    }

    public static Optional<Path> directory(Section section, Optional<Path> stateDirectory) {
        return section.optionalPath("directory")
                .or(() -> stateDirectory.map(state -> state.resolve(DEFAULT_SUBDIRECTORY)));
    }

    /** The settings of a command that has no node configuration. */
    public static OriginSettings defaults() {
        return from(
                Section.at(ConfigFactory.defaultReference(OriginSettings.class.getClassLoader()), "banyan.origin"),
                Optional.empty());
    }

    public Optional<Path> caFile() {
        return http.caFile();
    }
}
