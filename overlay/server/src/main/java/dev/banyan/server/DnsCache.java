package dev.banyan.server;

import java.security.Security;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Shortens the JVM's DNS cache TTL, so that a peer with a new IP address is reached sooner. The library leaves this to its application. */
final class DnsCache {
    private static final String TTL_SECONDS = "2";

    /** As in the JDK's own {@code java.security}. */
    private static final String JDK_NEGATIVE_TTL_SECONDS = "10";

    private DnsCache() {}

    /** Shortens the positive and negative TTLs, unless the operator has set them. Takes effect only before the first lookup. */
    static void shortenTtl() {
        shortenTtl("ttl", null);
        shortenTtl("negative.ttl", JDK_NEGATIVE_TTL_SECONDS);
    }

    private static void shortenTtl(String key, @Nullable String jdkDefault) {
        String property = "networkaddress.cache." + key;
        if (Objects.equals(Security.getProperty(property), jdkDefault)) {
            Security.setProperty(property, System.getProperty("sun.net.inetaddr." + key, TTL_SECONDS));
        }
    }
}
