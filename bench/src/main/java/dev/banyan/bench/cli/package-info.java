/**
 * The commands {@code demo}, {@code simulate}, {@code plan} and {@code bench}. They parse options and present results;
 * the other packages do the work.
 */
@NullMarked
package dev.banyan.bench.cli;

import org.jspecify.annotations.NullMarked;
