package dev.banyan.overlay.engine.live.core;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import org.jspecify.annotations.Nullable;

/** The state of a search for the missing messages of one ended stream; see {@link ArchiveFetches}. */
final class ArchiveSearch {
    /** The local subscriptions that wait for the search before they start or resume reading. */
    final LinkedHashSet<SubscriptionState> subscriptions = new LinkedHashSet<>();

    /** The neighbours that await this node's answer, each with the number of the first message that it wants. */
    final LinkedHashMap<PeerLink, Long> requests = new LinkedHashMap<>();

    final LinkedHashSet<PeerLink> triedLinks = new LinkedHashSet<>();

    /** The neighbour whose answer or data is awaited. */
    @Nullable
    PeerLink awaitedLink;

    /** The number of the first message that this node is searching for. */
    long fromNumber = Long.MAX_VALUE;

    /** When this node stops waiting for free memory in which to store the messages that a neighbour can send. */
    long memoryDeadlineNanos;
}
