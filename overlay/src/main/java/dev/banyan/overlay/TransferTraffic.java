package dev.banyan.overlay;

import java.util.List;

/**
 * The links over which the content of a transfer has flowed, as reported by the members that received it. For a recipient that has
 * failed, restarted or not responded, the senders report the links instead, but only those that cross sites.
 *
 * @param links sorted by recipient, then by sender
 * @param unreported the members that did not respond or run an older Banyan version; {@code links} omits what they
 *     received from within their own site
 */
public record TransferTraffic(List<Link> links, List<String> unreported) {
    public TransferTraffic {
        links = List.copyOf(links);
        unreported = List.copyOf(unreported);
    }

    /**
     * The content that one member has received from another.
     *
     * @param bytes the payload size after compression, including duplicates
     * @param crossesSites whether the two members are known to be in different sites
     */
    public record Link(String from, String to, long bytes, boolean crossesSites) {}

    /** Returns the payload that has flowed between sites, in bytes. */
    public long crossSiteBytes() {
        return links.stream().filter(Link::crossesSites).mapToLong(Link::bytes).sum();
    }
}
