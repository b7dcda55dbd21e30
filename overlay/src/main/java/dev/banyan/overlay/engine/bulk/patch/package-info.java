/**
 * Computes a patch between two versions of any content, the base and the target, and restores the target bit for bit.
 * The format is described in {@code docs/internals/patch-format.md}. The caller chooses the base, transfers the patch
 * and verifies the digest of the result.
 *
 * <dl>
 *   <dt>Member<dd>Here not a node, but one compressed stream of a gzip file (RFC 1952), or a large zip entry.
 *   <dt>Tokens<dd>The literals and matches of a deflate block, without their Huffman coding. Members are patched as
 *       tokens, because a small change of the content alters all later compressed bytes.
 *   <dt>Run<dd>A range of bytes that is equal in the base and the target.
 *   <dt>Piece<dd>A consecutive part of the target, such as a range of plain bytes or one deflate block.
 *   <dt>Frame, column<dd>A patch consists of a header and frames. A frame stores each type of value, such as the
 *       lengths of copied ranges, in a separately compressed column.
 * </dl>
 */
@NullMarked
package dev.banyan.overlay.engine.bulk.patch;

import org.jspecify.annotations.NullMarked;
