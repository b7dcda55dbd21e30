/**
 * Computes a patch between two versions of any content, the <em>base</em> and the <em>target</em>, and restores the
 * target bit for bit. Gzip data is patched as <em>tokens</em>: the literals and matches of its deflate blocks, without
 * their Huffman coding. The format is described in {@code docs/internals/patch-format.md}.
 *
 * <p>The caller chooses the base, transfers the patch and verifies the digest of the result.
 */
@NullMarked
package dev.banyan.overlay.engine.bulk.patch;

import org.jspecify.annotations.NullMarked;
