package dev.banyan.tree.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NamesTest {
    @Test
    void aNodeMayHaveTheNameOfItsHost() {
        assertThat(List.of("a_b-", "web-1.example.com", "a.".repeat(63) + "aa"))
                .allMatch(Names.NODE.asMatchPredicate());
        assertThat(List.of("", "..", "a.", "a..b", "*.example.com", "a".repeat(65), "a.".repeat(64) + "a"))
                .noneMatch(Names.NODE.asMatchPredicate());
    }
}
