package dev.banyan.overlay;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The responses of members to one query.
 *
 * @param byMember the responses, by member name
 * @param without the members that have no responder for this query, or whose response failed or could not be decoded
 * @param silent the members that did not respond in time, including members lost to a failure in the last 24 hours
 * @param <A> the type of the responses
 */
public record GatheredAnswers<A>(SortedMap<String, A> byMember, List<String> without, List<String> silent) {
    public GatheredAnswers {
        byMember = Collections.unmodifiableSortedMap(new TreeMap<>(byMember));
        without = List.copyOf(without);
        silent = List.copyOf(silent);
    }
}
