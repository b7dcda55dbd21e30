package dev.banyan.overlay.engine.state.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class EntriesTest {
    private static Entry entry(int owner, int table, int number) {
        return new Entry(
                "owner " + owner, "table " + table, 1, number, 0, Optional.of(new Value(new byte[number % 9])));
    }

    private static List<Entry> all(Entries entries) {
        List<Entry> all = new ArrayList<>();
        for (int bucket = 0; bucket < Entries.BUCKETS; bucket++) {
            int here = bucket;
            entries.forEach(bucket, entry -> {
                assertThat(Entries.bucketOf(entry.owner())).isEqualTo(here);
                all.add(entry);
            });
        }
        return all;
    }

    @Test
    @Tag("long")
    void holdsWhatWasPutAndNotRemovedWhateverTheOrder() {
        SplittableRandom random = new SplittableRandom(1);
        Entries entries = new Entries();
        TreeMap<Key, Entry> held = new TreeMap<>();
        for (int i = 1; i < 20_000; i++) {
            // It grows to some hundred entries and shrinks again.
            Entry entry = entry(random.nextInt(40), random.nextInt(20), i);
            boolean puts = random.nextInt(10) < (i / 5000 % 2 == 0 ? 8 : 2);
            if (puts) {
                entries.put(entry);
                held.put(entry.key(), entry);
            } else {
                entries.remove(entry);
                held.remove(entry.key());
            }
            assertThat(entries.get(entry.owner(), entry.table())).isEqualTo(held.get(entry.key()));
            if (i % 100 == 0) {
                assertThat(all(entries)).containsExactlyInAnyOrderElementsOf(held.values());
                assertThat(entries.ofOwner("owner 7"))
                        .containsExactlyInAnyOrderElementsOf(held.values().stream()
                                .filter(other -> other.owner().equals("owner 7"))
                                .toList());
            }
        }
        held.values()
                .forEach(entry ->
                        assertThat(entries.get(entry.owner(), entry.table())).isSameAs(entry));
        assertThat(entries.valueBytes())
                .isEqualTo(held.values().stream().mapToLong(Entry::bytes).sum());

        Entries others = new Entries();
        held.descendingMap().values().forEach(others::put);
        for (int bucket = 0; bucket < Entries.BUCKETS; bucket++) {
            assertThat(others.digest(bucket)).isEqualTo(entries.digest(bucket));
        }
        held.values().forEach(entries::remove);
        assertThat(all(entries)).isEmpty();
        assertThat(entries.valueBytes()).isZero();
    }
}
