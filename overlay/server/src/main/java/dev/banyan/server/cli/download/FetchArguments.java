package dev.banyan.server.cli.download;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.server.cli.options.LimitConverter;
import dev.banyan.tree.config.BitRate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which {@code get} and {@code preload} describe their requests. */
final class FetchArguments {

    @Option(
            names = "--digest",
            paramLabel = "sha256:HEX",
            description = "The expected digest. Also finds content that members downloaded from another URL.")
    private @Nullable String digest;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "'NAME: VALUE'",
            description = "A request header for the origin, such as a token. Repeatable.")
    private List<String> headers = List.of();

    @Option(
            names = "--limit",
            paramLabel = "RATE",
            converter = LimitConverter.class,
            description = "Limit the rate at which each node uploads this file, in bits per second, such as"
                    + " 64kbit or 40mbit.")
    private @Nullable BitRate limit;

    /** @throws IllegalArgumentException if a value is malformed; the message does not quote a header, which may contain a secret */
    FetchOptions options(boolean onlyFromGroup) {
        Map<String, String> byName = new LinkedHashMap<>();
        for (String header : headers) {
            int colon = header.indexOf(':');
            if (colon < 1) {
                throw new IllegalArgumentException("a header (-H) has no name or no colon; write it as 'NAME: VALUE'");
            }
            byName.put(
                    header.substring(0, colon).strip(),
                    header.substring(colon + 1).strip());
        }
        return new FetchOptions(
                byName, Optional.ofNullable(digest), onlyFromGroup, limit == null ? 0 : limit.bitsPerSecond());
    }
}
