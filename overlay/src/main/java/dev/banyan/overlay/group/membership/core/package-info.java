/**
 * Cluster membership as a pure state machine: where to join, when to found a cluster, and when to rebuild the control
 * plane.
 *
 * <p>In: cluster events, discovery probes, the roots of the node's groups, time. Out:
 * {@link dev.banyan.overlay.group.membership.core.MembershipEffect}s. Must not be here: Pekko, clocks, unseeded randomness.
 */
@NullMarked
package dev.banyan.overlay.group.membership.core;

import org.jspecify.annotations.NullMarked;
