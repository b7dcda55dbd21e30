/**
 * Who is below a node of a tree. The tree itself and the live streams each keep such a roster, since each must change in the same instant as
 * what its own reports say; the rules are here, once.
 *
 * <p>Flows in: membership records of children, with the time. Flows out: membership records for the parent, and who has come and gone. Must not be here:
 * links, messages, clocks.
 */
@NullMarked
package dev.banyan.tree.roster;

import org.jspecify.annotations.NullMarked;
