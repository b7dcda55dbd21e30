package dev.banyan.overlay;

import java.time.Instant;

/**
 * The value of one member in a {@link StateTable}.
 *
 * @param member the member's name
 * @param version increases with each value that the member writes to the table
 * @param written the time of the write, by the member's clock
 * @param alive whether the member is in the group, as far as this node knows. If not, the value expires after
 *     {@code banyan.state.grace}
 * @param <T> the type of the value
 */
public record MemberValue<T>(String member, T value, long version, Instant written, boolean alive) {}
