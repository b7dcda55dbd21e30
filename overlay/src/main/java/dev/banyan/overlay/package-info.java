/**
 * The public API of Banyan: start a node, join groups, transfer files, publish to topics and replicate state. Start
 * with {@link dev.banyan.overlay.Overlay#start}. Subpackages are internal and may change in any release.
 *
 * <p>Results are returned as completion stages and immutable snapshots; {@link dev.banyan.overlay.Await} blocks for a
 * stage. Events and messages are available through listeners and as Pekko Streams sources. Applications must not
 * implement the interfaces, because any release can add methods. Extension points such as {@link
 * dev.banyan.overlay.TopicCodec} are the exception.
 *
 * <p>This package contains no actors, sockets or protocol logic. The implementation is loaded as an
 * {@link dev.banyan.overlay.OverlayProvider}.
 */
@NullMarked
package dev.banyan.overlay;

import org.jspecify.annotations.NullMarked;
