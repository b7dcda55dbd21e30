package dev.banyan.overlay.engine.state.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class FloorsTest {
    private static Entry removal(String owner, String table, long number) {
        return new Entry(owner, table, 1, number, 0, Optional.empty());
    }

    @Test
    void oneOwnerCannotDisplaceTheFloorsOfAnotherUnderAnySpellingOfItsName() {
        Floors floors = new Floors();
        floors.add(removal("a", "t", 2));
        for (int i = 0; i < 64_000; i++) {
            char[] name = "stolen".toCharArray();
            for (int at = 0; at < name.length; at++) {
                name[at] = (i >> at & 1) == 0 ? name[at] : Character.toUpperCase(name[at]);
            }
            floors.add(removal(new String(name), "t" + i, 1));
        }
        assertThat(floors.newerThan(removal("a", "t", 1))).isEqualTo(removal("a", "t", 2));
    }
}
