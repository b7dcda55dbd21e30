package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A version and the members that it is deployed to.
 *
 * @param fingerprint equal for versions that differ only in their file times; empty if unknown, as when an earlier
 *     release of Banyan deployed the version
 * @param except selectors of the members from which a rollback has withdrawn the version
 */
public record Assignment(String selector, Content content, String fingerprint, List<String> except) {
    public static final int EXCEPTIONS_MAX = 32;

    public Assignment {
        except = List.copyOf(except);
    }

    public static Assignment of(String selector, Content content, String fingerprint) {
        return new Assignment(selector, content, fingerprint, List.of());
    }

    /** @param matches whether a selector matches the member */
    boolean appliesTo(Predicate<String> matches) {
        return matches.test(selector) && except.stream().noneMatch(matches);
    }

    /** Whether the assignment applies to every member that the selector {@code scope} can match. */
    boolean covers(String scope) {
        return Selectors.implies(scope, selector) && except.stream().allMatch(one -> Selectors.areDisjoint(one, scope));
    }

    boolean hasSameContentExceptTimes(Assignment other) {
        return content.version().equals(other.content.version())
                || (!fingerprint.isEmpty()
                        && fingerprint.equals(other.fingerprint)
                        && content.application().equals(other.content.application()));
    }

    /** Excludes the members that match the selector {@code scope}. Empty if no member can remain, or if {@link #except} is full. */
    Optional<Assignment> excluding(String scope) {
        if (Selectors.areDisjoint(selector, scope) || except.stream().anyMatch(one -> Selectors.implies(scope, one))) {
            return Optional.of(this);
        }
        return Selectors.implies(selector, scope) || except.size() == EXCEPTIONS_MAX
                ? Optional.empty()
                : Optional.of(new Assignment(
                        selector,
                        content,
                        fingerprint,
                        Stream.concat(except.stream(), Stream.of(scope)).toList()));
    }
}
