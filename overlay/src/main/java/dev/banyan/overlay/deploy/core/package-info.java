/**
 * The rules of deployments, as pure state machines.
 *
 * <p>{@link dev.banyan.overlay.deploy.core.Ledger} is the replicated state of a deployment. {@link dev.banyan.overlay.deploy.core.Driver} advances a
 * rollout, {@link dev.banyan.overlay.deploy.core.Follower} brings one member to its desired version, and {@link
 * dev.banyan.overlay.deploy.core.Permits} paces the members that switch outside a wave. This package must not use
 * files, processes, signatures, clocks or threads. The glossary is in {@link dev.banyan.overlay.deploy}.
 */
@NullMarked
package dev.banyan.overlay.deploy.core;

import org.jspecify.annotations.NullMarked;
