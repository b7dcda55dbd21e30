/**
 * The public API of Banyan: publish and subscribe between the instances of an application, without a broker.
 *
 * {@snippet :
 * try (Overlay node = Overlay.start(OverlaySettings.load().withName("a").withSeeds(seeds))) {
 *     Topic<String> evictions = node.join("main", Duration.ofMinutes(1)).topic("evictions", TopicCodec.text());
 *     evictions.onMessage(SubscribeOptions.latest(), message -> cache.remove(message.value()), gap -> cache.clear());
 *     evictions.publish("user/17");
 * }
 * }
 *
 * <table class="striped">
 * <caption>The types of publish and subscribe</caption>
 * <tr><th>Type<th>Purpose
 * <tr><td>{@link Overlay}<td>A running node
 * <tr><td>{@link OverlaySettings}<td>Its name, addresses, seeds and certificates
 * <tr><td>{@link Group}<td>The nodes that share topics, and a listener for their list
 * <tr><td>{@link Topic}<td>Publishes messages, and subscribes to them
 * <tr><td>{@link TopicPattern}<td>Subscribes to all topics whose names match
 * <tr><td>{@link TopicCodec}<td>Converts values to text, JSON, CBOR or your own format
 * <tr><td>{@link Delivery}<td>A message, or a gap for every possible loss
 * <tr><td>{@link Subscription}<td>Reports when a listener is ready or has ended, and cancels it
 * <tr><td>{@link SubscribeOptions}<td>Where a subscription starts, and what happens if it is slow
 * <tr><td>{@link ListenOptions}<td>Adds an error handler, a durable name, or the omission of a node's own messages
 * <tr><td>{@link Publisher}<td>Publishes asynchronously, with acknowledgements, or from a stream
 * <tr><td>{@link OverlayException}<td>Any failure, with a reason that code can test
 * </table>
 *
 * <p>The other types are options and results of these, or belong to further features of a group: {@linkplain Transfer
 * file transfers}, {@linkplain Deployments deployments}, {@linkplain Group#fetch downloads}, {@linkplain StateTable
 * replicated state} and {@linkplain Questions queries}.
 *
 * <p>Results are returned as completion stages and immutable snapshots; {@link Await} blocks for a stage. Events and
 * messages are available through listeners and as Pekko Streams sources. Applications must not implement the interfaces,
 * because any release can add methods. Extension points such as {@link TopicCodec} are the exception.
 *
 * <p>This package contains no actors, sockets or protocol logic. Subpackages are internal and may change in any release.
 */
@NullMarked
package dev.banyan.overlay;

import org.jspecify.annotations.NullMarked;
