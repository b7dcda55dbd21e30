package dev.banyan.overlay.deploy;

import java.util.Map;

/**
 * The waves in which members were admitted to a rollout. The replicated record has no room for them.
 *
 * @param canaries the number of members that the rollout activates before all others
 * @param byMember the number of each member's wave; only for the waves that this node has started since its own start
 */
public record MemberWaves(int canaries, Map<String, Integer> byMember) {}
