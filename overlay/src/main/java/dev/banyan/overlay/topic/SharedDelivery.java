package dev.banyan.overlay.topic;

import dev.banyan.overlay.engine.live.ReassemblyBudget;
import dev.banyan.overlay.engine.live.SharedMessages;
import org.apache.pekko.stream.Attributes;

/**
 * An attribute for the source of one of many subscriptions. It gets {@link SharedMessages}, so its codec must not modify its input.
 *
 * @param bufferBytesMax an upper bound on {@code banyan.topic.subscriber-buffer}
 * @param assemblies common to the subscriptions, for the incomplete messages that they share
 * @param copies common to the subscriptions, for those that each reassembles alone; one that does not fit becomes a gap
 */
public record SharedDelivery(int bufferBytesMax, ReassemblyBudget assemblies, ReassemblyBudget copies)
        implements Attributes.Attribute {}
