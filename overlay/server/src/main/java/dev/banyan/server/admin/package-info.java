/**
 * A standalone node's admin API: its settings, its tokens, and the files through which local tools find it.
 * {@code docs/reference/admin-api.md} lists the paths.
 *
 * <p>The HTTP server is in {@code routes}, the node behind it in {@code backend}, and the response bodies in {@code json}.
 */
@NullMarked
package dev.banyan.server.admin;

import org.jspecify.annotations.NullMarked;
