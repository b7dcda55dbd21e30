/**
 * The processes, nodes and networks that benchmarks run on.
 *
 * <dl>
 *   <dt>Harness
 *   <dd>The owner of a run's processes and directories. It ends the processes and deletes the directories, however the
 *   benchmark ends.
 *   <dt>Worker
 *   <dd>A child JVM that holds one object, its target. The benchmark sends it lambdas to run on the target.
 *   <dt>Standalone node
 *   <dd>A {@code banyan node} process, possibly of another version of Banyan.
 *   <dt>Embedded node
 *   <dd>A node inside a worker, as in an application.
 *   <dt>Runner
 *   <dd>A command prefix, such as {@code ip netns exec NAME}, that executes the rest of the command on a host. It is empty on loopback.
 *   <dt>Contestant
 *   <dd>A system that a benchmark measures. Its processes are its crew, and one measurement of it is a turn.
 * </dl>
 *
 * <p>Logic that is specific to one benchmark does not belong here.
 */
@NullMarked
package dev.banyan.bench.harness;

import org.jspecify.annotations.NullMarked;
