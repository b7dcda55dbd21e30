package dev.banyan.overlay;

import java.util.Optional;

/**
 * A change of one member's entry in a {@link StateTable}.
 *
 * @param member the member's name
 * @param now the new value; empty if the member removed its value, or the value expired after the member left
 * @param <T> the type of the value
 */
public record StateChange<T>(String member, Optional<MemberValue<T>> now) {}
