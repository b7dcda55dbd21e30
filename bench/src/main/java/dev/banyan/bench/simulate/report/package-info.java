/** Renders results as CSV, as HTML pages with plots, and as differences from an earlier run. It does no I/O. */
@NullMarked
package dev.banyan.bench.simulate.report;

import org.jspecify.annotations.NullMarked;
