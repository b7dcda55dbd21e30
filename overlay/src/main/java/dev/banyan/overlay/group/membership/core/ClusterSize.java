package dev.banyan.overlay.group.membership.core;

/**
 * Ranks the partitions of a cluster: the members of the smaller one move to the larger one.
 *
 * @param lowestAddress the lexicographically lowest address of a member, which breaks a tie
 */
public record ClusterSize(int members, String lowestAddress) {
    public boolean isLargerThan(ClusterSize other) {
        return members != other.members ? members > other.members : lowestAddress.compareTo(other.lowestAddress) < 0;
    }
}
