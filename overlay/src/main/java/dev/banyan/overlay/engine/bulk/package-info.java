/**
 * The I/O side of a file transfer. Decisions are made by the <em>core</em>, a pure state machine ({@code
 * TransferCore}). The <em>runner</em>, {@link dev.banyan.overlay.engine.bulk.TransferRunner}, executes the core's effects (the
 * actions that it requests) on links, files and memory. The package also holds the codecs of bulk links (the
 * connections that carry chunks) and of transfer messages.
 *
 * <p>{@code CoreDriver} passes events to the core one at a time. They come from the links ({@code BulkLinkPorts}), from
 * content that is still being downloaded or read from a pipe ({@code GrowingContent}), from the reuse of local data
 * ({@code Recovery}), and from the disk. {@code TransferEffectRunner} dispatches the effects, and {@code
 * ProgressPublisher} reports progress.
 *
 * <p>A runner is given its links, and the content to send or the directory to receive into. It sends frames, and
 * reports progress and the state of this member. It does not choose chunks or peers, maintain the tree or use actors.
 * It runs all blocking work on a thread pool for disk tasks.
 *
 * <p>Each transfer runs on one event loop, together with its links, and needs no locks. Disk tasks post their results
 * to that loop.
 */
@NullMarked
package dev.banyan.overlay.engine.bulk;

import org.jspecify.annotations.NullMarked;
