/**
 * Deployments: runs the state machines of {@code deploy.core} on a group.
 *
 * <p>In: commands, durable records, and the members' queries. Out: records, transfers of stored versions, switches, hooks and health checks. Only
 * signed records decide which version runs; queries, which any member can forge, affect only timing and reports.
 */
@NullMarked
package dev.banyan.overlay.deploy;

import org.jspecify.annotations.NullMarked;
