package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SupplyPlanTest {
    private final SortedMap<String, SupplyPlan.Holding> members = new TreeMap<>();

    private void holder(String name, boolean sending) {
        members.put(name, new SupplyPlan.Holding(true, sending, SupplyPlan.Demand.NONE));
    }

    private void needing(String name, SupplyPlan.Need need, String... failedHolders) {
        members.put(name, new SupplyPlan.Holding(false, false, new SupplyPlan.Demand(need, List.of(failedHolders))));
    }

    /** A member's site is the first two letters of its name. */
    private Map<String, List<String>> plan(int turn) {
        return SupplyPlan.of(
                members,
                members.keySet().stream().collect(Collectors.toMap(name -> name, name -> name.substring(0, 2))),
                turn);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aSiteIsServedFromInsideAndSitesWithoutAHolderShareOneTransfer(int turn) {
        holder("eu-1", false);
        holder("us-1", false);
        List.of("eu-2", "eu-3", "us-2", "ap-1", "sa-1").forEach(name -> needing(name, SupplyPlan.Need.LACKING));
        Map<String, List<String>> plan = plan(turn);
        assertThat(plan.get("eu-1")).contains("eu-2", "eu-3");
        assertThat(plan.get("us-1")).contains("us-2");
        assertThat(plan.values()).anyMatch(recipients -> recipients.containsAll(List.of("ap-1", "sa-1")));
    }

    @Test
    void aMemberWaitsForTheTransferThatIsEnteringItsSite() {
        holder("us-1", false);
        needing("eu-1", SupplyPlan.Need.RECEIVING);
        needing("eu-2", SupplyPlan.Need.LACKING);
        assertThat(plan(0)).isEmpty();
    }

    @Test
    void aHolderWhoseTransferFailedIsTheLastChoice() {
        holder("eu-1", false);
        needing("eu-2", SupplyPlan.Need.LACKING, "eu-1");
        assertThat(plan(0)).containsOnlyKeys("eu-1");
        holder("us-1", false);
        assertThat(plan(0)).containsOnlyKeys("us-1");
    }
}
