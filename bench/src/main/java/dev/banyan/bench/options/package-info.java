/**
 * Command-line options that are declared once, as the components of a record (see
 * {@link dev.banyan.bench.options.RecordOptions}), with their converters and checks.
 */
@NullMarked
package dev.banyan.bench.options;

import org.jspecify.annotations.NullMarked;
