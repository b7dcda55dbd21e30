/**
 * A tree builder based on NICE (Banerjee, Bhattacharjee, Kommareddy, SIGCOMM 2002; "the paper"). {@link Nice} is its
 * state machine. Here NICE only finds nearby members and forwards no data. This package must not track parents,
 * children or tree links, or use clocks, sockets or its own sources of randomness.
 *
 * <h2>Glossary</h2> See also {@link dev.banyan.tree.protocol}.
 * <dl>
 *   <dt>Cluster, leader, layer <dd>Nearby members form clusters of k to 3k-1 members, each with a leader. All members
 *       are in layer 0, and the leaders of one layer's clusters form the clusters of the next layer.
 *   <dt>Super-cluster <dd>The cluster in the next layer to which a cluster's leader belongs ("above" in identifiers).
 *   <dt>Top leader <dd>A leader without a super-cluster. Each side of a network partition has its own top leader.
 *   <dt>Term <dd>A number that rises whenever a cluster changes its leader or absorbs another cluster.
 *   <dt>Distance, radius, centre <dd>A distance is a round-trip time. A member's radius is its largest distance to the
 *       others in a cluster, and the centre is the member with the smallest radius.
 *   <dt>Beat, full heartbeat <dd>A beat is one heartbeat interval. A full heartbeat carries the distances and, from a
 *       leader, the member list, even if they are unchanged.
 *   <dt>Walk <dd>A search for a cluster to join, which descends from the top leader.
 * </dl>
 *
 * <h2>Deviations from the paper</h2>
 * <ul>
 *   <li>The leader's member list is authoritative. A heartbeat carries a hash of that list, and the sender's distances
 *       in list order, so it need not repeat the node IDs.
 *   <li>If two leaders compete, their terms let all members choose the same winner without communicating.
 *   <li>After a split, the old leader keeps leading its half, until another member is clearly more central.
 * </ul>
 */
@NullMarked
package dev.banyan.tree.nice;

import org.jspecify.annotations.NullMarked;
