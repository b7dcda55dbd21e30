/**
 * {@code bench chaos}: runs real nodes under faults, and checks what their clients saw against the documented
 * guarantees. It uses only commands, HTTP and the file system, never the nodes' classes, so that it can test any build.
 *
 * <dl>
 * <dt>history<dd>The recorded events of a run: operations, observations and faults.
 * <dt>promise<dd>A documented guarantee, with an ID such as F1; see {@link dev.banyan.bench.chaos.check.Promise}.
 * <dt>permanent node<dd>A node that is a member throughout the run.
 * <dt>guest<dd>A node that joins during the run, and is then revoked.
 * <dt>steady node<dd>A permanent node that is never restarted, and is checked for leaks.
 * </dl>
 */
@NullMarked
package dev.banyan.bench.chaos;

import org.jspecify.annotations.NullMarked;
