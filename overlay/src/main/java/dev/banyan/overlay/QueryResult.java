package dev.banyan.overlay;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The answers to one question, and why some members have none.
 *
 * @param failures by member, why its responder failed or its answer could not be decoded. These members are also in
 *     {@link GatheredAnswers#without}. A failure at an older node, or relayed by one, is only there
 */
public record QueryResult<A>(GatheredAnswers<A> answers, SortedMap<String, String> failures) {
    public QueryResult {
        failures = Collections.unmodifiableSortedMap(new TreeMap<>(failures));
    }
}
