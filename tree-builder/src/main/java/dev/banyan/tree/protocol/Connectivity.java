package dev.banyan.tree.protocol;

import java.util.regex.Pattern;

/**
 * How a member is connected to the network.
 *
 * @param publicAddress the IP address from which a seed saw the member connect, if that seed could not connect back; otherwise empty. See
 *     {@link #isAddress}
 * @param metered whether the link to its parent stays idle at all times ({@code banyan.link.metered})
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

    /** Whether the text has the characters and the length of an IPv4 or IPv6 address, without brackets or a zone. */
    public static boolean isAddress(String text) {
        return ADDRESS.matcher(text).matches();
    }

    /** Whether only machines on the member's local network can connect to it. */
    public boolean isBehindNat() {
        return !publicAddress.isEmpty();
    }

    int wireBytes() {
        return WireBytes.RECORD + WireBytes.of(publicAddress) + WireBytes.FLAG;
    }
}
