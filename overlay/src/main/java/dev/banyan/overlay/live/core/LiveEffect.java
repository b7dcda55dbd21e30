package dev.banyan.overlay.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.List;

/** What a {@link LiveCore} asks of its shell. Carried out in order. */
public sealed interface LiveEffect {
    /** Dispatches on the kind; a new kind does not compile until every visitor has an answer to it. */
    void accept(Visitor visitor);

    /** Sends a frame on a link. */
    record SendFrame(int link, LiveFrame frame) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.sendFrame(this);
        }
    }

    /** Sends bytes of the stream's log on a link. */
    record SendData(int link, int alias, StreamId stream, long from, int bytes) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.sendData(this);
        }
    }

    /**
     * Appends received bytes to the log, all but the first {@code skip}; to be answered by {@link LiveCore#appended} before any other input.
     */
    record Append(StreamId stream, long handle, int skip, int bytes) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.append(this);
        }
    }

    /** Releases received bytes unused. */
    record Drop(long handle, DropReason reason) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.drop(this);
        }
    }

    /**
     * The log begins anew at this boundary: what it held is released, and the next byte that is appended has this offset.
     */
    record Restart(StreamId stream, StreamPosition at) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.restart(this);
        }
    }

    /** The bytes of the log below this offset are needed no longer. */
    record Release(StreamId stream, long below) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.release(this);
        }
    }

    /** The log is needed no longer. */
    record Discard(StreamId stream) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.discard(this);
        }
    }

    /** The local publisher may write up to this offset; never decreases. */
    record PublisherMay(StreamId stream, long until) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.publisherMay(this);
        }
    }

    /**
     * The local publisher can write no more.
     */
    record PublisherFailed(StreamId stream, String reason) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.publisherFailed(this);
        }
    }

    /**
     * Every member that counts has the message, or is named as departed.
     *
     * @param members that subscribe
     * @param departed in the order in which they were given up
     * @param sameRoot false: the root has changed since the message was published, so those that were lost with the former root are not
     *     among the departed
     */
    record ReceiptReady(StreamId stream, long number, int members, List<Departed> departed, boolean sameRoot)
            implements LiveEffect {
        public ReceiptReady {
            departed = List.copyOf(departed);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.receiptReady(this);
        }
    }

    /**
     * So many members subscribe to the topic of a local publisher, as the root counts them.
     */
    record AudienceChanged(StreamId stream, int members) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.audienceChanged(this);
        }
    }

    /** There is no room for the subscription. */
    record SubscriptionFailed(long subscription, String reason) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.subscriptionFailed(this);
        }
    }

    /**
     * All that is published from now on will reach the subscription: every stream of its topic that existed is known.
     */
    record SubscriptionReady(long subscription) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.subscriptionReady(this);
        }
    }

    /**
     * The subscription begins to read a stream.
     *
     * @param at boundary at which the delivered bytes begin
     * @param fromNumber first message wanted: those before it are to be skipped unseen; if {@code at} lies beyond it, those between
     *     are missing; {@link StreamStarted#GO_ON}: the one after the last that was delivered of this stream, if any was
     */
    record StreamStarted(long subscription, StreamId stream, StreamPosition at, long fromNumber) implements LiveEffect {
        /** Stands for the message after the last that was delivered. */
        public static final long GO_ON = 0;

        @Override
        public void accept(Visitor visitor) {
            visitor.streamStarted(this);
        }
    }

    /** Delivers bytes of the log to a subscription. */
    record Deliver(long subscription, StreamId stream, long from, int bytes) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.deliver(this);
        }
    }

    /**
     * Messages up to {@code resume} that were not delivered whole will not be; what follows begins there.
     */
    record GapFound(long subscription, StreamId stream, StreamPosition resume, GapReason reason) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.gapFound(this);
        }
    }

    /** Nothing more of the stream will come. */
    record StreamEnded(long subscription, StreamId stream, EndCause cause) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.streamEnded(this);
        }
    }

    /** The subscription was too slow, and its policy is to end it then. */
    record SubscriptionCut(long subscription, StreamId stream) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.subscriptionCut(this);
        }
    }

    /**
     * A neighbour is waited for no longer, since the stream could not go on because of it or of members below it.
     *
     * @param stalledNanos for how long
     */
    record NeighbourDemoted(NodeId neighbour, StreamId stream, long stalledNanos) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.neighbourDemoted(this);
        }
    }

    /** A stream that was told to have ended goes on: its publisher is back. */
    record StreamResumed(StreamId stream) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.streamResumed(this);
        }
    }

    /** A local subscription is waited for no longer. */
    record SubscriberDemoted(long subscription, StreamId stream, long stalledNanos) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.subscriberDemoted(this);
        }
    }

    /**
     * All wait for a receiver whose policy it is to block, or that of a member below it; told once for each standstill of the stream,
     * by every node on the way up from it, as far as the publisher or the root.
     *
     * @param receiver a child, or this node, whose own subscription it is then
     * @param stalledNanos for how long so far, at least
     */
    record ReceiverBlocks(NodeId receiver, StreamId stream, long stalledNanos) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.receiverBlocks(this);
        }
    }

    /** The neighbour waits for this node no longer. */
    record DemotedHere(NodeId neighbour, StreamId stream) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.demotedHere(this);
        }
    }

    /** Something was refused because a table is full. */
    record Refused(String what, String setting) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.refused(this);
        }
    }

    /** Closes a link since the peer broke a rule; the core has already forgotten it. */
    record FailLink(int link, String detail) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.failLink(this);
        }
    }

    /** The subscription may have missed messages for which there will be no gap. It continues. */
    record SubscriptionInterrupted(long subscription) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.subscriptionInterrupted(this);
        }
    }

    /** The stream has left the stream table. Its log stays until {@link Discard}. */
    record Retire(StreamId stream) implements LiveEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.retire(this);
        }
    }

    /** One method per kind. */
    interface Visitor {
        void sendFrame(SendFrame effect);

        void sendData(SendData effect);

        void append(Append effect);

        void drop(Drop effect);

        void restart(Restart effect);

        void release(Release effect);

        void discard(Discard effect);

        void publisherMay(PublisherMay effect);

        void publisherFailed(PublisherFailed effect);

        void receiptReady(ReceiptReady effect);

        void audienceChanged(AudienceChanged effect);

        void subscriptionFailed(SubscriptionFailed effect);

        void subscriptionReady(SubscriptionReady effect);

        void streamStarted(StreamStarted effect);

        void deliver(Deliver effect);

        void gapFound(GapFound effect);

        void streamEnded(StreamEnded effect);

        void subscriptionCut(SubscriptionCut effect);

        void neighbourDemoted(NeighbourDemoted effect);

        void streamResumed(StreamResumed effect);

        void subscriberDemoted(SubscriberDemoted effect);

        void receiverBlocks(ReceiverBlocks effect);

        void demotedHere(DemotedHere effect);

        void refused(Refused effect);

        void failLink(FailLink effect);

        void subscriptionInterrupted(SubscriptionInterrupted effect);

        void retire(Retire effect);
    }
}
