package dev.banyan.server.mirror.oci;

import dev.banyan.server.http.Exchange;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Parses the query string of a registry request, in which containerd's {@code ns} names the upstream registry. */
public final class RegistryQuery {
    private static final String NAMESPACE_PREFIX = "ns=";

    private RegistryQuery() {}

    /** Returns the registry that the client names. */
    public static Optional<String> namespace(Exchange exchange) {
        return value(exchange, "ns");
    }

    /** Returns the first value of a parameter, decoded. */
    public static Optional<String> value(Exchange exchange, String name) {
        return parameters(exchange)
                .filter(parameter -> parameter.startsWith(name + "="))
                .map(parameter -> URLDecoder.decode(parameter.substring(name.length() + 1), StandardCharsets.UTF_8))
                .findFirst();
    }

    /** Returns the parameters other than {@code ns}, still encoded; empty if there are none. */
    public static String withoutNamespace(Exchange exchange) {
        return parameters(exchange)
                .filter(parameter -> !parameter.startsWith(NAMESPACE_PREFIX))
                .collect(Collectors.joining("&"));
    }

    private static Stream<String> parameters(Exchange exchange) {
        return Stream.ofNullable(exchange.uri().getRawQuery()).flatMap(query -> Stream.of(query.split("&")));
    }
}
