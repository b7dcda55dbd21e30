/**
 * The rules of a roster, the list of the members below a node. The attachment and publish/subscribe protocols each keep
 * their own roster, because a roster must change in the same step that processes a child's report. Links, messages and
 * clocks do not belong in this package.
 *
 * <h2>Glossary</h2>
 * <dl>
 *   <dt>Attachment, record <dd>An attachment lasts while a member keeps one parent. A membership record states that an
 *       attachment has begun or ended, like the birth and death certificates of Overcast (Jannotti et al. 2000).
 *   <dt>Branch <dd>One child of this node with the members that it reports.
 *   <dt>Missing <dd>A member is missing if it is still in the roster, but may have lost its path to this node.
 * </dl>
 */
@NullMarked
package dev.banyan.tree.roster;

import org.jspecify.annotations.NullMarked;
