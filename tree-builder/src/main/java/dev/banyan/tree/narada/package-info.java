/**
 * A tree builder based on Narada (Chu, Rao, Zhang, SIGMETRICS 2000). {@link Narada} is its state machine. Every member
 * knows all others, so this builder suits at most a few hundred members. Here Narada only finds nearby members and forwards no
 * data. This package must not track parents, children or tree links, or use clocks, sockets or its own sources of
 * randomness.
 *
 * <h2>Glossary</h2> See also {@link dev.banyan.tree.protocol}.
 * <dl>
 *   <dt>Mesh, link, neighbour, degree <dd>Each member has links to a few neighbours; their number is its degree. The
 *       links form the mesh, over which a path-vector protocol routes to every member. They are not tree links.
 *   <dt>Refresh <dd>A member's periodic routing update to its neighbours.
 *   <dt>Digest <dd>A hash of a member list, with which two members detect that their lists differ.
 *   <dt>Utility <dd>The sum, over all destinations, of the fraction by which a link reduces the route's cost.
 *   <dt>Near link <dd>A link to one of a member's three nearest members. Its utility is infinite.
 * </dl>
 *
 * <h2>Deviations from the paper</h2>
 * <ul>
 *   <li>The member list is sent only to neighbours whose list differs, because the lists soon converge.
 *   <li>The maximum degree is a hard bound. A member makes room by dropping a link that has an alternative route.
 *   <li>Sequence numbers are derived from the time, so that the refreshes of a member that leaves and rejoins are not
 *       mistaken for stale gossip.
 *   <li>A member also requests links to contacts that it has not heard of through the mesh, or that it believes to have
 *       died or left, so that partitions heal however long they have lasted.
 *   <li>The cost of a link is the square of its delay, and no member drops its own near links. Many short links send
 *   fewer
 *       copies over the same physical link than a few long ones, at the price of a somewhat longer delay.
 * </ul>
 */
@NullMarked
package dev.banyan.tree.narada;

import org.jspecify.annotations.NullMarked;
