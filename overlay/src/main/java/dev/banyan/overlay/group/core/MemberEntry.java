package dev.banyan.overlay.group.core;

import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.StateCore;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.tree.protocol.Connectivity;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A member's value in the member table: these components, separated by spaces. Later releases may append fields.
 *
 * @param id the member; written as its incarnation and address, because its name is that of the entry's owner
 * @param linkAddress {@code host:port} of its link port; {@code outbound} if it only dials out
 * @param version the newest protocol version that it supports
 * @param site written as {@code I} (inferred) or {@code L} (labelled) and the URL-encoded path; a hyphen or no field means {@link Site#NONE}
 * @param buildVersion the member's Banyan release; read as 0.1.0 if absent, because 0.1.0 did not write it, and a 0.3.0
 *     node might still relay such a value
 * @param connectivity omitted for {@link Connectivity#DIRECT}; otherwise two fields: the public address or a hyphen, and {@code metered} or a hyphen
 */
public record MemberEntry(
        NodeId id, String linkAddress, int version, Site site, String buildVersion, Connectivity connectivity) {
    public static final String TABLE = StateCore.MEMBER_TABLE;

    private static final int REQUIRED_FIELDS = 4;
    private static final int BYTES_MAX = 2048;
    private static final int BUILD_VERSION_LENGTH_MAX = 64;
    private static final String LABELLED = "L";
    private static final String INFERRED = "I";
    private static final String EMPTY_FIELD = "-";
    private static final String METERED = "metered";
    private static final String DEFAULT_BUILD_VERSION = "0.1.0";

    MemberEntry with(Site otherSite, Connectivity otherConnectivity) {
        return new MemberEntry(id, linkAddress, version, otherSite, buildVersion, otherConnectivity);
    }

    public Value encode() {
        String siteField = site.isNone()
                ? EMPTY_FIELD
                : (site.inferred() ? INFERRED : LABELLED) + URLEncoder.encode(site.path(), StandardCharsets.UTF_8);
        String text = id.incarnation() + " " + id.address() + " " + linkAddress + " " + version + " " + siteField + " "
                + buildVersion;
        if (!connectivity.equals(Connectivity.DIRECT)) {
            text += " " + (connectivity.isBehindNat() ? connectivity.publicAddress() : EMPTY_FIELD) + " "
                    + (connectivity.metered() ? METERED : EMPTY_FIELD);
        }
        return new Value(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Reads the value that {@code owner} wrote; empty if it is malformed. */
    public static Optional<MemberEntry> decode(String owner, Value value) {
        if (value.bytes().length > BYTES_MAX) {
            return Optional.empty();
        }
        String text = new String(value.bytes(), StandardCharsets.UTF_8);
        String[] fields = text.split(" ", REQUIRED_FIELDS + 5);
        if (fields.length < REQUIRED_FIELDS || hasControlCharacter(text)) {
            return Optional.empty();
        }
        try {
            NodeId id = new NodeId(owner, Long.parseLong(fields[0]), fields[1]);
            return Optional.of(new MemberEntry(
                    id,
                    fields[2],
                    Integer.parseInt(fields[3]),
                    fields.length > REQUIRED_FIELDS ? siteOf(fields[REQUIRED_FIELDS]) : Site.NONE,
                    fields.length > REQUIRED_FIELDS + 1
                            ? buildVersionOf(fields[REQUIRED_FIELDS + 1])
                            : DEFAULT_BUILD_VERSION,
                    fields.length > REQUIRED_FIELDS + 3
                            ? connectivityOf(fields[REQUIRED_FIELDS + 2], fields[REQUIRED_FIELDS + 3])
                            : Connectivity.DIRECT));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the member that an entry of the table names; empty if the entry is a removal or malformed. */
    public static Optional<NodeId> idOf(Entry entry) {
        return of(entry).map(MemberEntry::id);
    }

    /** Decodes an entry of the table; empty if it is a removal or malformed. */
    static Optional<MemberEntry> of(Entry entry) {
        return entry.value().flatMap(value -> decode(entry.owner(), value));
    }

    private static Connectivity connectivityOf(String publicAddress, String metered) {
        return new Connectivity(Connectivity.isAddress(publicAddress) ? publicAddress : "", metered.equals(METERED));
    }

    private static String buildVersionOf(String field) {
        boolean isValid = !field.isEmpty()
                && field.length() <= BUILD_VERSION_LENGTH_MAX
                && field.chars().allMatch(c -> c < 128);
        return isValid ? field : "invalid";
    }

    private static Site siteOf(String field) {
        boolean hasKnownPrefix = field.startsWith(LABELLED) || field.startsWith(INFERRED);
        return hasKnownPrefix
                ? new Site(URLDecoder.decode(field.substring(1), StandardCharsets.UTF_8), field.startsWith(INFERRED))
                : Site.NONE;
    }

    private static boolean hasControlCharacter(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isISOControl(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }
}
