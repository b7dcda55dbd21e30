package dev.banyan.server.access;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.overlay.Selector;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The actions that a grant allows. In patterns, {@code *} matches any text.
 *
 * @param names patterns for the names of deployments, sent files and image repositories; at least one
 * @param environments patterns of environments, in which {@link #DEFAULT_ENVIRONMENT} is the unnamed one; at least one
 * @param selector the members that a request may target, which are also its default targets; empty for all members
 * @param verbs at least one
 * @param retention the retention rules for images that are pushed under the grant; null if there are none
 */
public record Permissions(
        List<String> names,
        List<String> environments,
        String selector,
        List<Verb> verbs,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ImageRetention retention) {
    /** Stands for the environment that has no name. */
    public static final String DEFAULT_ENVIRONMENT = "default";

    /** Sorts the lists, so that equal permissions compare as equal. */
    public Permissions {
        names = names.stream().distinct().sorted().toList();
        environments = environments.stream().distinct().sorted().toList();
        verbs = verbs.stream().distinct().sorted().toList();
        selector = selector.isEmpty() ? "" : Selector.parse(selector).toString();
        if (names.isEmpty() || environments.isEmpty() || verbs.isEmpty()) {
            throw new IllegalArgumentException("a grant needs at least one name, environment and verb");
        }
    }

    public Permissions(List<String> names, List<String> environments, String selector, List<Verb> verbs) {
        this(names, environments, selector, verbs, null);
    }

    /** Returns the selector; empty for all members. */
    public Optional<Selector> parsedSelector() {
        return selector.isEmpty() ? Optional.empty() : Optional.of(Selector.parse(selector));
    }
}
