package dev.banyan.overlay.member;

/**
 * A member that became unreachable without leaving. The components are part of a stored format.
 *
 * @param since when this node first found it unreachable; ISO 8601, in whole seconds
 */
public record LostMember(String name, String since) {}
