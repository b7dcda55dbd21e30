/**
 * Plans trees centrally, with all delays known. A single tree planned in this way is the baseline against which the
 * distributed protocols are measured. Members are identified by index. This package must not use messages, node
 * identities, clocks or randomness.
 *
 * <h2>Glossary</h2>
 * <dl>
 *   <dt>Forest, stripe <dd>A forest consists of several trees, its stripes, over the same members and source. Each
 *       stripe carries a part of the data and reaches every member.
 *   <dt>Roster, child limit <dd>The roster lists the members, each with its maximum number of children (slots) across
 *       all stripes.
 *   <dt>Home, room <dd>A member's home is the only stripe in which it may have children; the source may have them in
 *   all. A member's room in a stripe is the number of children that it may have there.
 *   <dt>Backup <dd>The parent that adopts a member if the member's parent fails.
 *   <dt>Piece <dd>During planning, the subtree of the source or of a member that has no parent yet.
 * </dl>
 */
@NullMarked
package dev.banyan.tree.forest;

import org.jspecify.annotations.NullMarked;
