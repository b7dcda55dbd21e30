package dev.banyan.server.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.QueryResult;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The responses to one query.
 *
 * @param answers responses by member; base64 if not UTF-8
 * @param without members that have no responder for the topic, or whose responder failed
 * @param silent members that did not respond in time
 * @param failures why each failed responder failed, by member; omitted if there are none
 * @param error why the query failed; if set, all other fields are empty
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AnswersReport(
        SortedMap<String, String> answers,
        List<String> without,
        List<String> silent,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) SortedMap<String, String> failures,
        @Nullable String error) {
    public AnswersReport {
        answers = Collections.unmodifiableSortedMap(new TreeMap<>(answers));
        without = List.copyOf(without);
        silent = List.copyOf(silent);
        failures = Collections.unmodifiableSortedMap(new TreeMap<>(Objects.requireNonNullElse(failures, Map.of())));
    }

    public static AnswersReport of(QueryResult<byte[]> result) {
        GatheredAnswers<byte[]> gathered = result.answers();
        SortedMap<String, String> texts = new TreeMap<>();
        gathered.byMember().forEach((member, value) -> texts.put(member, Payloads.textOrBase64(value)));
        return new AnswersReport(texts, gathered.without(), gathered.silent(), result.failures(), null);
    }

    public static AnswersReport error(String message) {
        return new AnswersReport(new TreeMap<>(), List.of(), List.of(), new TreeMap<>(), message);
    }
}
