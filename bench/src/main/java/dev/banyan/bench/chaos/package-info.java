/**
 * {@code bench chaos}: runs real nodes under faults, and checks what their clients saw against the documented
 * guarantees.
 *
 * <p>Flows in: a seed, a duration and a build. Flows out: the violations, and a timeline. Must not be here: any use of
 * the nodes' classes. The run uses commands, HTTP and the file system, so that it can test any build.
 */
@NullMarked
package dev.banyan.bench.chaos;

import org.jspecify.annotations.NullMarked;
