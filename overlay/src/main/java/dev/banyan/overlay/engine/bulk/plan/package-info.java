/**
 * Plans which member relays which part of a file to which other members. The file's chunks are divided into
 * <em>stripes</em>, each of which consists of every n-th chunk, and a plan has one tree for each stripe. The group's
 * root computes the plan from its roster, the list of all members. This package performs no I/O.
 */
@NullMarked
package dev.banyan.overlay.engine.bulk.plan;

import org.jspecify.annotations.NullMarked;
