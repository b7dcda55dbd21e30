/**
 * Temporary uploads of remote clients. A client describes its content by the digests of its chunks, and sends the
 * chunks that the node does not find in its <em>bases</em> (earlier versions of the content). A deployment, a transfer
 * or a push then reads the complete upload.
 *
 * <p>An upload is stored in one unlinked file, which disappears even if the process crashes. This package never uses a name from an
 * upload as a path, and does not depend on HTTP.
 */
@NullMarked
package dev.banyan.server.admin.upload;

import org.jspecify.annotations.NullMarked;
