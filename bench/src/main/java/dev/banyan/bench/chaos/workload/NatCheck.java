package dev.banyan.bench.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Compares a node's list of members with the NAT that the chaos run has set up. */
final class NatCheck {
    private NatCheck() {}

    /**
     * Describes how the list is wrong; empty if it is correct. A correct list shows exactly the nodes of {@code
     * behindNat} as behind NAT, all with the public address and all in the same NAT site.
     *
     * @param members as in {@code GET /v1/members}
     * @param behindNat the names of the nodes behind NAT
     */
    static String problem(JsonNode members, List<String> behindNat, String publicAddress) {
        SortedMap<String, String> expected = new TreeMap<>();
        behindNat.forEach(name -> expected.put(name, publicAddress));
        SortedMap<String, String> reported = new TreeMap<>();
        SortedSet<String> sites = new TreeSet<>();
        for (JsonNode member : members) {
            JsonNode reachability = member.path("reachability");
            if (reachability.path("kind").asText().equals("nat")) {
                reported.put(
                        member.path("name").asText(),
                        reachability.path("publicAddress").asText());
                sites.add(member.path("site").asText(""));
            }
        }
        if (!reported.equals(expected)) {
            return "it lists " + reported + " as behind NAT, not " + expected;
        }
        return sites.size() <= 1 && sites.stream().allMatch(site -> site.startsWith("nat-" + publicAddress + "/"))
                ? ""
                : "it lists the nodes behind NAT in the sites " + sites;
    }
}
