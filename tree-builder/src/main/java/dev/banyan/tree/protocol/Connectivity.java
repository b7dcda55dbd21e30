package dev.banyan.tree.protocol;

import java.util.regex.Pattern;

/**
 * The properties of a member's network connection: whether it is behind NAT, and whether its traffic is metered.
 *
 * @param publicAddress the IP address from which a seed saw the member connect, if that seed could not connect back;
 *     otherwise empty. See {@link #isAddress}
 * @param metered whether the member minimises its traffic ({@code banyan.link.metered}). Heartbeats on the link to its
 *     parent are then at least 50 seconds apart
 */
public record Connectivity(String publicAddress, boolean metered) {
    /** Not known to be behind NAT, and not metered. */
    public static final Connectivity DIRECT = new Connectivity("", false);

    private static final Pattern ADDRESS = Pattern.compile("[0-9a-f.:]{1,45}");

    public Connectivity {
        if (!publicAddress.isEmpty() && !isAddress(publicAddress)) {
            throw new IllegalArgumentException("a public address must be an IP address");
        }
    }

    /**
     * Whether the text looks like an IPv4 or IPv6 address: 1 to 45 lower-case hexadecimal digits, dots and colons.
     * Upper-case letters, brackets and zone IDs are rejected; the syntax is not checked further.
     */
    public static boolean isAddress(String text) {
        return ADDRESS.matcher(text).matches();
    }

    /** Whether only machines on the member's local network can connect to the member. */
    public boolean isBehindNat() {
        return !publicAddress.isEmpty();
    }
}
