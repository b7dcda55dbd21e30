/**
 * Attaches a node to the tree. One state machine, {@link Attachment}, chooses the parent among the candidates of any
 * tree builder, admits children, forwards the root heartbeat, tracks descendants and elects the root. This package uses
 * no sockets or clocks and carries no application data.
 *
 * <h2>Glossary</h2> See also {@link dev.banyan.tree.protocol}.
 * <dl>
 *   <dt>Position, probe <dd>A member's position consists of its root, its delay from that root and its free slots. A
 *       probe requests a peer's position and measures the round-trip time. A member is said to follow the root of its tree.
 *   <dt>Cost <dd>The measure by which parents are compared: the delay from the root, plus a fraction of the delay of
 *       the link to the parent, plus a penalty if the parent is in another site; see {@code ParentCost}.
 *   <dt>Attach request, redirect <dd>A request to become the receiver's child. The receiver reserves a slot, refuses,
 *       or, if it is full, redirects the requester to the receiver's own children.
 *   <dt>Search, round, look <dd>A search for a parent proceeds in rounds, each of which ends when no peer is left to
 *       ask. A look is a voluntary search, by a member that has a parent and wants a better one. To move is to change
 *       one's parent.
 *   <dt>Displacement, handover, exchange <dd>A requester displaces a child of a full member by taking its slot. In a
 *       handover, the child vacates the slot first. The child moves below the requester or, in an exchange, the two
 *       swap positions.
 *   <dt>Orphan, failover plan <dd>An orphan has lost its parent or must leave it. A parent's failover plan assigns each
 *       child a new parent, its target, in advance.
 *   <dt>Ordinary, outbound and NAT slots <dd>A slot is room for one child. Outbound and NAT slots, mainly for children
 *       that others cannot dial, have separate limits; see {@code Children.Slot}. Some ordinary slots may be kept free
 *       for orphans.
 *   <dt>Roster, attach number <dd>A node's list of its descendants, built from the {@link MembershipRecord}s that
 *       travel up the tree in reports. The attach number orders the records of one member.
 *   <dt>Successor <dd>The member that the root has designated to replace it.
 *   <dt>Root heartbeat, beacon <dd>The periodic message that the root sends down the tree. At the <i>full rate</i>, it
 *       is sent once per {@code beacon-interval}; idle links carry it less often.
 *   <dt>Ancestor path <dd>The members from the root to a node.
 * </dl>
 */
@NullMarked
package dev.banyan.tree.attach;

import org.jspecify.annotations.NullMarked;
