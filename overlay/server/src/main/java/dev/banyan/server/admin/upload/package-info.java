/**
 * Temporary uploads of remote clients. A client describes its content by the digests of its chunks, and sends those that the node does not find in earlier
 * versions. A deployment, a transfer or a push then reads the complete upload.
 *
 * <p>An upload is one unlinked file. No name in it reaches the file system here, and it disappears however the process ends. This package knows no HTTP.
 */
@NullMarked
package dev.banyan.server.admin.upload;

import org.jspecify.annotations.NullMarked;
