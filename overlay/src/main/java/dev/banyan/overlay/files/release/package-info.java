/**
 * The operations on releases that involve several members: listing versions, ordering releases, and rollbacks.
 *
 * <p>In: requests of the application and of other members. Out: answers and transfers. Not here: scanning, receiving and storing directories,
 * which the subpackages do, and deployments.
 */
@NullMarked
package dev.banyan.overlay.files.release;

import org.jspecify.annotations.NullMarked;
