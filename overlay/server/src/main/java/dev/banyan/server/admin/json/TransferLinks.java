package dev.banyan.server.admin.json;

import dev.banyan.overlay.TransferTraffic;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The links over which the content of a transfer has flowed.
 *
 * @param links sorted by recipient, then by sender
 * @param unreported members that did not respond or run an older version; their incoming same-site links are missing
 */
public record TransferLinks(List<TransferTraffic.Link> links, CrossSite crossSite, List<String> unreported) {
    public TransferLinks {
        links = List.copyOf(links);
        unreported = List.copyOf(unreported);
    }

    /** Builds the report. {@code sites} maps the name of each member to its site. */
    public static TransferLinks of(TransferTraffic traffic, Map<String, String> sites) {
        SortedMap<String, Long> bytesByReceivingSite = new TreeMap<>();
        traffic.links().stream()
                .filter(TransferTraffic.Link::crossesSites)
                .forEach(
                        link -> bytesByReceivingSite.merge(sites.getOrDefault(link.to(), ""), link.bytes(), Long::sum));
        return new TransferLinks(
                traffic.links(),
                CrossSite.of(bytesByReceivingSite, traffic.unreported().size()),
                traffic.unreported());
    }
}
