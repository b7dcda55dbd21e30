/**
 * Replication of durable records, as a pure state machine: {@link dev.banyan.overlay.group.records.core.RecordCore}.
 *
 * <p>In: links, messages and local writes. Out: messages, and records to store or delete. Must not be here: cryptography, files, clocks, threads.
 */
@NullMarked
package dev.banyan.overlay.group.records.core;

import org.jspecify.annotations.NullMarked;
