/**
 * Cluster membership as a pure state machine: where to join, when to found a cluster, and when to rebuild the control
 * plane.
 *
 * <p>To <i>found</i> a cluster is to start a new one as its first member.
 * To <i>rebuild</i> is to replace the ActorSystem that runs the cluster, the only one that this package refers to. A
 * <i>discovery probe</i> asks another node which cluster it is in.
 *
 * <p>In: cluster events, discovery probes, the roots of the node's groups, time. Out:
 * {@link dev.banyan.overlay.group.membership.core.MembershipEffect}s. This package must not use Pekko, clocks or
 * unseeded randomness.
 */
@NullMarked
package dev.banyan.overlay.group.membership.core;

import org.jspecify.annotations.NullMarked;
