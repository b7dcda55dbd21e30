/** The formats of the durable records that hold ledgers and pushed images, and the indexes over them. */
@NullMarked
package dev.banyan.overlay.deploy.records;

import org.jspecify.annotations.NullMarked;
