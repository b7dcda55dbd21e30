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
 * The answers of members to one question.
 *
 * @param answers texts by the names of the members; what is no UTF-8 is in base64
 * @param without names of members where nobody answers such questions, or the answer failed
 * @param silent names of members from which nothing came in time
 * @param failures by member, why the answer failed; these members are in {@code without} too. Omitted if there are none
 * @param error what went wrong: nothing else is there then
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
        GatheredAnswers<byte[]> came = result.answers();
        SortedMap<String, String> texts = new TreeMap<>();
        came.byMember().forEach((member, value) -> texts.put(member, Payloads.textOrBase64(value)));
        return new AnswersReport(texts, came.without(), came.silent(), result.failures(), null);
    }

    public static AnswersReport error(String sentence) {
        return new AnswersReport(new TreeMap<>(), List.of(), List.of(), new TreeMap<>(), sentence);
    }
}
