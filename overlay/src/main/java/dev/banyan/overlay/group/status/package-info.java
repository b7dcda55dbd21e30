/**
 * The status of a node and the metrics derived from it. Record components are JSON fields of the admin API, and metric
 * names are a public interface: neither may be renamed.
 */
@NullMarked
package dev.banyan.overlay.group.status;

import org.jspecify.annotations.NullMarked;
