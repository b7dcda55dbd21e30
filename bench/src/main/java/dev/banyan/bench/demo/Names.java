package dev.banyan.bench.demo;

import java.util.List;

/** Lists that fit into a sentence, however many nodes there are. */
final class Names {
    /** Enough to show a pattern in an error message or a result. */
    static final int IN_A_RESULT = 8;

    private Names() {}

    /** Joins the names; of more than {@code most}, the first ones and a count, as in {@code a, b and 7 more}. */
    static String some(List<String> names, int most) {
        return names.size() <= most
                ? String.join(", ", names)
                : String.join(", ", names.subList(0, most - 1)) + " and " + (names.size() - most + 1) + " more";
    }
}
