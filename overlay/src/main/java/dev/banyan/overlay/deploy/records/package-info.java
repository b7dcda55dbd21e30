/** The formats of the durable records for ledgers (deployment histories) and pushed images, and their indexes. */
@NullMarked
package dev.banyan.overlay.deploy.records;

import org.jspecify.annotations.NullMarked;
