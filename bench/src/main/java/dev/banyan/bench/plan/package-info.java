/** The scenario of {@code banyan plan}: runs the planner of {@code tree.forest} and measures the planned trees. */
@NullMarked
package dev.banyan.bench.plan;

import org.jspecify.annotations.NullMarked;
