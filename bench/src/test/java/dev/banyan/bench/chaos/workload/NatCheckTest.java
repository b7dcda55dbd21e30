package dev.banyan.bench.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.bench.harness.JsonTrees;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NatCheckTest {
    private static final String ADDRESS = "10.0.0.9";
    private static final String SITE = "nat-10.0.0.9/a";

    private static Object nat(String name, String site) {
        return Map.of("name", name, "site", site, "reachability", Map.of("kind", "nat", "publicAddress", ADDRESS));
    }

    private static Object direct(String name) {
        return Map.of("name", name, "reachability", Map.of("kind", "direct"));
    }

    private static String problem(Object... members) {
        return NatCheck.problem(JsonTrees.tree(List.of(members)), List.of("a", "b"), ADDRESS);
    }

    @Test
    void acceptsABranchInOneSite() {
        assertThat(problem(direct("hub"), nat("a", SITE), nat("b", SITE))).isEmpty();
    }

    @Test
    void rejectsAMemberOnTheWrongSideOfTheRouter() {
        assertThat(problem(direct("hub"), nat("a", SITE), direct("b"))).contains("as behind NAT");
        assertThat(problem(nat("hub", SITE), nat("a", SITE), nat("b", SITE))).contains("as behind NAT");
    }

    @Test
    void rejectsABranchThatIsSplitIntoSites() {
        assertThat(problem(nat("a", SITE), nat("b", "nat-10.0.0.9/b"))).contains("in the sites");
    }
}
