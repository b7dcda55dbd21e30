/**
 * The scenarios of {@code banyan simulate}: a group runs on a simulated network in virtual time. The results depend
 * only on the {@link SimulationPlan} and the {@link SimulationWorld}, so nothing here may use a clock, the console or the host.
 *
 * <p><i>Stretch</i> is the delay along the tree divided by the direct delay. <i>Stress</i> is the number of copies of a packet on a
 * physical link. <i>Plain</i> forwarding is the forwarding that a protocol's paper describes. A member's <i>builder</i>
 * is its instance of the tree-building protocol.
 */
@NullMarked
package dev.banyan.bench.simulate;

import org.jspecify.annotations.NullMarked;
