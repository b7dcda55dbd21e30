package dev.banyan.server;

import java.security.Security;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Shortens the DNS cache TTL, to reach moved peers sooner. The TTL is JVM-wide, so only the server sets it. */
final class DnsCache {
    private static final String TTL_SECONDS = "2";

    /** The default in the JDK's {@code java.security} file. Any other value was set by the operator. */
    private static final String JDK_NEGATIVE_TTL_SECONDS = "10";

    private DnsCache() {}

    /** Shortens the positive and negative TTLs, unless the operator set them. Call before the JVM's first lookup. */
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
