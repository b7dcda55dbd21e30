package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SelectorsTest {
    @Test
    void comparisonsAgreeWithTheMembersThatMatch() {
        List<String> selectors = List.of("", "a=1", "a=2", "a!=1", "a!=2", "ab=1", "a=1,ab!=1", "a!=1,a!=2");
        List<List<String>> members = Stream.of("a=1", "a=2", "a=3")
                .flatMap(label -> Stream.of(List.of(label), List.of(label, "ab=1")))
                .toList();
        for (String one : selectors) {
            for (String other : selectors) {
                List<Boolean> matches = members.stream()
                        .filter(labels -> Machine.selects(one, labels))
                        .map(labels -> Machine.selects(other, labels))
                        .toList();
                assertThat(Selectors.implies(one, other))
                        .as("%s implies %s", one, other)
                        .isEqualTo(!matches.contains(false));
                assertThat(Selectors.areDisjoint(one, other))
                        .as("%s contradicts %s", one, other)
                        .isEqualTo(!matches.contains(true));
            }
        }
    }
}
