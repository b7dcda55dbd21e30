package dev.banyan.overlay;

import java.time.Instant;
import java.util.SortedMap;

/**
 * A member of a group.
 *
 * @param address the {@code host:port} of its control channel; for an edge node, the address of its link port, or {@code outbound} if
 *     it only dials out
 * @param since the start time of its node, by that node's clock
 * @param labels its {@code banyan.labels}, by name
 */
public record MemberInfo(String name, String address, Instant since, SortedMap<String, String> labels) {}
