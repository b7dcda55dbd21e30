/**
 * Replication of durable records, as a pure state machine: {@link dev.banyan.overlay.group.records.core.RecordCore}.
 *
 * <p>A <i>slot</i> is the pair of an author and a key, and holds one record. A <i>stamp</i> identifies one version of a record. A record is
 * <i>void</i> if its signer's certificate has been revoked, unless the revocation lists the record as kept.
 *
 * <p>In: links, messages and local writes. Out: messages, and records to store or delete. This package must not verify
 * signatures, or use files, clocks or threads.
 */
@NullMarked
package dev.banyan.overlay.group.records.core;

import org.jspecify.annotations.NullMarked;
