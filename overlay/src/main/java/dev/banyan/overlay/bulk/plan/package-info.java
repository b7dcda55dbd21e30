/**
 * Plans which member relays which part of a file to which other: one tree for each stripe. The root computes
 * the plan from its roster. Pure functions.
 */
@NullMarked
package dev.banyan.overlay.bulk.plan;

import org.jspecify.annotations.NullMarked;
