/**
 * The contract of a standalone node's admin API: its settings, its tokens, the files through which local tools find it,
 * and the {@link dev.banyan.server.admin.AdminBackend} that it calls. {@code docs/reference/admin-api.md} lists the paths.
 *
 * <p>The HTTP server is in {@code routes} and the response bodies are in {@code json}. The backend is implemented
 * elsewhere.
 */
@NullMarked
package dev.banyan.server.admin;

import org.jspecify.annotations.NullMarked;
