package dev.banyan.bench.simulate;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;

/** Suggests corrections for a misspelt name, such as that of a location. */
final class NearNames {
    private static final int SUGGESTIONS_MAX = 3;
    /** Less similar location names usually have only their country in common, and are not suggested. */
    private static final double SIMILARITY_MIN = 0.4;

    private NearNames() {}

    /** Returns the most similar names, best first; empty if none is similar. */
    static List<String> of(List<String> names, String misspelt) {
        return names.stream()
                .distinct()
                .filter(name -> similarity(name, misspelt) >= SIMILARITY_MIN)
                .sorted(Comparator.<String>comparingDouble(name -> -similarity(name, misspelt))
                        .thenComparing(Comparator.naturalOrder()))
                .limit(SUGGESTIONS_MAX)
                .toList();
    }

    /** Returns the Dice coefficient of the sets of adjacent character pairs, 0 to 1, ignoring case. */
    private static double similarity(String a, String b) {
        SortedSet<String> pairsOfA = bigrams(a);
        SortedSet<String> pairsOfB = bigrams(b);
        int totalPairs = pairsOfA.size() + pairsOfB.size();
        pairsOfA.retainAll(pairsOfB);
        return totalPairs == 0 ? 0 : 2.0 * pairsOfA.size() / totalPairs;
    }

    private static SortedSet<String> bigrams(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        TreeSet<String> bigrams = new TreeSet<>();
        for (int i = 0; i + 2 <= lower.length(); i++) {
            bigrams.add(lower.substring(i, i + 2));
        }
        return bigrams;
    }
}
