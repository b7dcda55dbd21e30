package dev.banyan.overlay.net.proxy;

import dev.banyan.overlay.net.url.HttpUrl;
import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A list of hosts in the syntax of {@code no_proxy}: a domain with its subdomains ({@code example.com}, {@code .example.com} or
 * {@code *.example.com}), an IP address, a CIDR block, or {@code *} for all. A domain or address can have a port. Names are not
 * resolved, so a CIDR block matches only URLs that contain an IP address.
 */
public record HostPatterns(List<String> patterns) {
    private static final Pattern WITH_PORT = Pattern.compile("(?<host>\\[.*]|[^:]*):(?<port>\\d{1,5})");
    private static final Pattern CIDR_BLOCK = Pattern.compile("(?<address>[^/]+)(?:/(?<bits>\\d{1,3}))?");

    /** Splits each entry at commas and white space, and converts the patterns to lower case. */
    public HostPatterns {
        patterns = patterns.stream()
                .flatMap(Pattern.compile("[\\s,]+")::splitAsStream)
                .filter(pattern -> !pattern.isEmpty())
                .map(pattern -> pattern.toLowerCase(Locale.ROOT))
                .toList();
    }

    /** Whether any pattern matches the URL's host and port. */
    public boolean matches(HttpUrl url) {
        return patterns.stream().anyMatch(pattern -> matches(pattern, url));
    }

    private static boolean matches(String pattern, HttpUrl url) {
        Matcher withPort = WITH_PORT.matcher(pattern);
        if (withPort.matches()) {
            return Integer.parseInt(withPort.group("port")) == url.port() && matches(withPort.group("host"), url);
        }
        if (pattern.equals("*")) {
            return true;
        }
        if (url.hasLiteralHost()) {
            return blockContains(pattern, url.bareHost());
        }
        String domain = pattern.replaceAll("^\\*?\\.|\\.$", "");
        String host = url.host().replaceFirst("\\.$", "");
        return host.equals(domain) || host.endsWith("." + domain);
    }

    private static boolean blockContains(String block, String host) {
        Matcher parts = CIDR_BLOCK.matcher(block);
        byte[] network = parts.matches() ? NetUtil.createByteArrayFromIpAddressString(parts.group("address")) : null;
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        if (network == null || address == null || network.length != address.length) {
            return false;
        }
        int hostBits =
                parts.group("bits") == null ? 0 : address.length * Byte.SIZE - Integer.parseInt(parts.group("bits"));
        return new BigInteger(1, network).xor(new BigInteger(1, address)).bitLength() <= hostBits;
    }
}
