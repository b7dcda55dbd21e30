package dev.banyan.overlay.topic;

import dev.banyan.overlay.engine.live.SharedMessages;
import org.apache.pekko.stream.Attributes;

/**
 * An attribute for the source of one of many subscriptions. It gets {@link SharedMessages}, so its codec must not modify its input.
 *
 * @param bufferBytesMax an upper bound on {@code banyan.topic.subscriber-buffer}
 */
public record SharedDelivery(int bufferBytesMax) implements Attributes.Attribute {}
