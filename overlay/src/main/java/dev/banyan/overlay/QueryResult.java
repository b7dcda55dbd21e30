package dev.banyan.overlay;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The responses to one query, and the reasons why some members failed to give a usable one.
 *
 * @param failures by member name, why its responder failed or its response could not be decoded. These members are also
 *     listed in {@link GatheredAnswers#without}. A failure that occurs on, or is relayed by, a node with an older
 *     Banyan version appears only in {@code without}
 * @param <A> the type of the responses
 */
public record QueryResult<A>(GatheredAnswers<A> answers, SortedMap<String, String> failures) {
    public QueryResult {
        failures = Collections.unmodifiableSortedMap(new TreeMap<>(failures));
    }
}
