package dev.banyan.overlay.node.member;

import dev.banyan.overlay.TransferTraffic;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The links of a transfer, with the sites of the members at their ends.
 *
 * @param sites by member name, the site of each live member, and of each departed recipient that a sender in another
 *     site has reported
 */
public record SurveyedTraffic(TransferTraffic traffic, SortedMap<String, String> sites) {
    public SurveyedTraffic {
        sites = Collections.unmodifiableSortedMap(new TreeMap<>(sites));
    }
}
