package dev.banyan.overlay.node.member;

import java.util.Map;
import java.util.Optional;

/**
 * A member that became unreachable without leaving. Stored on disk, so the component names must not change.
 *
 * @param since when this node first found it unreachable; ISO 8601, in whole seconds
 * @param labels its last labels; empty if they are unknown
 */
public record LostMember(String name, String since, Optional<Map<String, String>> labels) {}
