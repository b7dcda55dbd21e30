/**
 * Deployments: runs the state machines of {@code deploy.core} on a group.
 *
 * <p>This package writes deployment records, transfers versions, switches between them, and runs hooks and health
 * checks. Only signed records decide which version runs; queries, which any member can forge, affect only timing and
 * reports.
 *
 * <dl>
 *   <dt>Name, environment <dd>A deployment is identified by the name under which members store it, and by an
 *       environment. The default environment is the empty string.
 *   <dt>Deployer, author <dd>A node that members list in {@code banyan.deploy.from}. It is the author of the records
 *       that it signs.
 *   <dt>Selector, target <dd>A selector is a set of conditions on labels; the empty selector matches all members. A target is a
 *       member that matches the selector and follows the author, that is, lists it as a deployer.
 *   <dt>Generation <dd>A deployment, rollback or removal: an immutable intent, and the progress of its rollout.
 *   <dt>Ledger, head <dd>The last generations of a deployment, merged from the authors' records. The head is the
 *       current generation.
 *   <dt>Followed, trusted, foreign <dd>Followed ledgers merge the records of this node's deployers. Trusted ledgers also
 *       include this node's own records, and are the basis of its commands. Foreign records, of other authors, are only displayed.
 *   <dt>Stable version <dd>The last version whose rollout to a member has succeeded and has not been rolled back.
 *   <dt>Abort, revert <dd>An abort ends an unfinished rollout. Aborts and rollbacks revert: members return to their
 *       stable versions.
 *   <dt>Sent version <dd>A version that ran before the first deployment, normally from {@code banyan send}.
 *   <dt>Driver, standby <dd>The deployer that starts the waves of a rollout, and a deployer that can take over from
 *       it.
 *   <dt>Epoch <dd>A fencing token that increases with each command and each takeover.
 *   <dt>Survey <dd>A query to all members for their reports. A silent member is one that has not responded.
 *   <dt>Staging, activation <dd>A member stages a version by downloading it. It activates the version by draining
 *       its service, pointing the file system link at the version, running the hook and passing the health gate.
 *   <dt>Permit <dd>A lease from the root of the tree, with which a member activates a version outside a wave.
 *   <dt>Holder, supply <dd>A holder is a member with an intact copy of a version. A supply is a holder's transfer of that
 *       version to the members that lack it.
 *   <dt>Application <dd>The hooks and images of a version.
 *   <dt>Pin <dd>A stored note that keeps a version on a member from being pruned.
 * </dl>
 */
@NullMarked
package dev.banyan.overlay.deploy;

import org.jspecify.annotations.NullMarked;
