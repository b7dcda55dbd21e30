package dev.banyan.overlay.files.fetch.origin;

import com.typesafe.config.ConfigFactory;
import dev.banyan.tree.config.Section;
import java.util.Map;
import java.util.Optional;

/** Origin settings that do not depend on the environment of the test. */
public final class TestSettings {
    private TestSettings() {}

    /** Parses the contents of {@code banyan.origin}. */
    public static HttpSettings http(String section, Map<String, String> environment) {
        return HttpSettings.from(
                Section.at(
                        ConfigFactory.parseString("banyan.origin {" + section + "}")
                                .withFallback(ConfigFactory.defaultReference())
                                .resolve(),
                        "banyan.origin"),
                environment);
    }

    static OriginClient origin(String section, Map<String, String> environment, Routes.Resolver resolver) {
        HttpSettings settings = http(section, environment);
        return new OriginClient(
                new ApacheTransport(settings, server -> TlsFiles.NONE),
                new Routes(resolver, settings),
                settings,
                host -> Optional.empty());
    }
}
