/**
 * The scenarios of {@code banyan simulate}: a group runs on a simulated network in virtual time. The results depend
 * only on the plan and the world, so nothing here may use a clock, the console or the host.
 */
@NullMarked
package dev.banyan.bench.simulate;

import org.jspecify.annotations.NullMarked;
