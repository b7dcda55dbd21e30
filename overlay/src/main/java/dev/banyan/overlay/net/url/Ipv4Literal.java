package dev.banyan.overlay.net.url;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * IPv4 addresses in the forms that {@code inet_aton} accepts, such as {@code 127.1} or {@code 0x7f000001}. They are converted to dotted
 * decimal, so that this node's checks of allowed addresses and a proxy interpret an address in the same way.
 */
final class Ipv4Literal {
    private static final Pattern NUMERIC = Pattern.compile("(0x[0-9a-f]+|\\d+)(\\.(0x[0-9a-f]+|\\d+)){0,3}\\.?");

    private Ipv4Literal() {}

    static boolean isAddress(String host) {
        return NUMERIC.matcher(host).matches();
    }

    /** An address in dotted decimal, or a host name unchanged; empty if a number is out of range or invalid octal. */
    static Optional<String> canonicalHost(String host) {
        if (!isAddress(host)) {
            return Optional.of(host);
        }
        String[] parts = (host.endsWith(".") ? host.substring(0, host.length() - 1) : host).split("\\.", -1);
        long address = 0;
        for (int i = 0; i < parts.length; i++) {
            // The last number fills the remaining bytes.
            int bits = i < parts.length - 1 ? Byte.SIZE : Integer.SIZE - Byte.SIZE * i;
            long value;
            try {
                value = Long.decode(parts[i]);
            } catch (NumberFormatException e) {
                return Optional.empty();
            }
            if (value >> bits != 0) {
                return Optional.empty();
            }
            address = (address << bits) | value;
        }
        return Optional.of((address >> 24) + "." + ((address >> 16) & 0xff) + "." + ((address >> 8) & 0xff) + "."
                + (address & 0xff));
    }
}
