package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.overlay.bulk.plan.Routing;
import dev.banyan.overlay.bulk.plan.StripePlan;
import dev.banyan.overlay.bulk.transfer.AccessRate;
import dev.banyan.overlay.bulk.transfer.SiteSlot;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.overlay.bulk.transfer.TransferSignature;
import dev.banyan.overlay.bulk.transfer.UntrustedText;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.List;
import java.util.Optional;

/** Messages between the coordinators of tree neighbours. Delivery is reliable and ordered while the tree link is open. */
public sealed interface TransferMessage {
    /** Dispatches on the kind; a new kind does not compile until every visitor has an answer to it. */
    void accept(Visitor visitor);

    /**
     * The sender takes part in the transfer; said on every new tree link and again when {@code sourceBelow} changes.
     *
     * @param sourceBelow the sender is the source, or the source is in its subtree: results go this way
     * @param complete the sender has the whole file: two of whom both say so need no link
     * @param limit the newest that the sender has heard of
     * @param content of a small file, where it is told for the first time
     * @param trace the sender's part in the trace of the transfer, if that is traced: {@code traceparent} of W3C Trace Context
     * @param sparesEarlier present if earlier transfers of the name continue for their other recipients; see {@link TransferRecord#sparesEarlier}
     */
    record Announce(
            TransferHeader header,
            boolean sourceBelow,
            boolean complete,
            TransferLimit limit,
            Optional<InlineContent> content,
            Optional<String> trace,
            Optional<Boolean> sparesEarlier)
            implements TransferMessage {
        /** Longer ones are of a later version, and the transfer goes on without. */
        private static final int TRACE_CHARS_MAX = 128;

        public Announce {
            trace = trace.filter(part -> part.length() <= TRACE_CHARS_MAX);
            if (header.kind().sentMillis() == 0 && limit.sentMillis() != 0) {
                // An older relay has dropped the reading from the header.
                header = header.as(header.fileName(), header.kind().sentAt(limit.sentMillis()));
            }
        }

        /** Of a transfer that is not traced and spares no earlier one. */
        public Announce(
                TransferHeader header,
                boolean sourceBelow,
                boolean complete,
                TransferLimit limit,
                Optional<InlineContent> content) {
            this(header, sourceBelow, complete, limit, content, Optional.empty(), Optional.empty());
        }

        /** The same with another part in the trace. */
        public Announce tracedAs(Optional<String> part) {
            return new Announce(header, sourceBelow, complete, limit, content, part, sparesEarlier);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.announce(this);
        }
    }

    /**
     * The transfer is over.
     *
     * @param sourceGone only because the source has not been in the tree for long: whoever knows a way to it does not believe this, and
     *     who is announced the transfer again begins again. Else for the whole group and for ever, by the word of the source.
     * @param cause an {@link TransferEndCause}, for decisions; {@code reason} is for people. Earlier releases neither send nor relay it
     */
    record Ended(TransferId id, String reason, boolean sourceGone, Optional<String> cause) implements TransferMessage {
        /** Longer codes belong to a later version. */
        private static final int CAUSE_CHARS_MAX = 64;

        public Ended {
            reason = UntrustedText.reason(reason);
            cause = cause.filter(code -> code.length() <= CAUSE_CHARS_MAX);
        }

        /** Without a cause code. */
        public Ended(TransferId id, String reason, boolean sourceGone) {
            this(id, reason, sourceGone, Optional.empty());
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.ended(this);
        }
    }

    /**
     * Results that are news to the receiver.
     *
     * @param rosterCovered together with all results sent before on this link, these cover the whole roster of the root
     */
    record Results(TransferId id, List<ResultEntry> entries, boolean rosterCovered) implements TransferMessage {
        public Results {
            entries = List.copyOf(entries);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.results(this);
        }
    }

    /**
     * A part of the plan of the transfer's stripes, which goes from the root to all.
     *
     * @param epoch with {@code root} the version of the plan
     * @param first place of the first of these seats among all
     * @param seatCount seats of the whole plan
     */
    record Plan(TransferId id, long epoch, NodeId root, int first, int seatCount, List<StripePlan.Seat> seats)
            implements TransferMessage, PlanPiece {
        public Plan {
            seats = List.copyOf(seats);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.plan(this);
        }
    }

    /**
     * The routes of some members, on their way from the root to those members. Without routes, it tells a neighbour the version of the plan.
     * Only while all members support routes.
     *
     * @param seatCount seats of the whole plan
     * @param distributing whether the root is sending all members their routes, so that they need not ask
     * @param peers the members that the routes refer to by index
     */
    record Routes(
            TransferId id,
            long epoch,
            NodeId root,
            int seatCount,
            boolean distributing,
            List<Routing.Peer> peers,
            List<PackedRoute> routes)
            implements TransferMessage, PlanPiece {
        public Routes {
            peers = List.copyOf(peers);
            routes = List.copyOf(routes);
            for (PackedRoute route : routes) {
                route.requireIndicesBelow(peers.size());
            }
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.routes(this);
        }
    }

    /** A member lacks a usable route: goes up to the root. */
    record RouteWanted(TransferId id, NodeId member) implements TransferMessage {

        @Override
        public void accept(Visitor visitor) {
            visitor.routeWanted(this);
        }
    }

    /** Some of the names of a {@linkplain RecipientSet#isSelection selection}: goes up to the root. */
    record RecipientsNamed(TransferId id, List<String> names) implements TransferMessage {
        public RecipientsNamed {
            names = List.copyOf(names);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.recipientsNamed(this);
        }
    }

    /** The verified bytes of the sender and of all members behind it, as seen from the source. Only in a large transfer. */
    record Progress(TransferId id, long verifiedBytes) implements TransferMessage {
        public Progress {
            if (verifiedBytes < 0) {
                throw new IllegalArgumentException("the progress of " + id + " is negative: " + verifiedBytes);
            }
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.progress(this);
        }
    }

    /** The source's signature, which follows each announcement once it exists. Only on links of version 5 or later. */
    record Signed(TransferId id, TransferSignature signature) implements TransferMessage {
        @Override
        public void accept(Visitor visitor) {
            visitor.signed(this);
        }
    }

    /** The limit of a transfer that was announced before has changed, which goes to all. */
    record Limit(TransferId id, TransferLimit limit) implements TransferMessage {
        @Override
        public void accept(Visitor visitor) {
            visitor.limit(this);
        }
    }

    /** What a member can receive and send, as it has measured: goes up to the root. The newest word counts. */
    record AccessTold(NodeId member, AccessRate rate) implements TransferMessage {
        @Override
        public void accept(Visitor visitor) {
            visitor.accessTold(this);
        }
    }

    /**
     * The source has heard nothing of these members for long: goes up to the root, which says what became of those that it does not know.
     */
    record Missed(TransferId id, List<NodeId> members) implements TransferMessage {
        public Missed {
            members = List.copyOf(members);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.missed(this);
        }
    }

    /** These members have asked for fetched content: goes up to the root, which plans for them from then on. */
    record RecipientsJoined(TransferId id, List<NodeId> members) implements TransferMessage {
        public RecipientsJoined {
            members = List.copyOf(members);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.recipientsJoined(this);
        }
    }

    /** These members do not keep fetched content any more: goes up to the root, which has nobody take it from them from then on. */
    record RecipientsLeft(TransferId id, List<NodeId> members) implements TransferMessage {
        public RecipientsLeft {
            members = List.copyOf(members);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.recipientsLeft(this);
        }
    }

    /**
     * A member wants content from outside the group that nobody brings it: goes up to the root, which lets one member fetch it.
     *
     * @param stalledGrant number of the fetch of which it gets nothing more; 0 if it has heard of none
     * @param preloads whether it brings the content to members that have not asked: no keeper then takes over its download
     */
    record ClaimFetch(String key, NodeId member, long stalledGrant, boolean preloads) implements TransferMessage {
        @Override
        public void accept(Visitor visitor) {
            visitor.claimFetch(this);
        }
    }

    /**
     * That member fetches the content for the group: goes down to it, the way that its claim has come.
     *
     * @param mayDownloadParts only for a {@link Bundle} without a keeper. True extends the lease to its parts. False grants nothing, and goes to
     *     all members, so that they claim the parts separately. Earlier releases drop it
     */
    record FetchGranted(String key, NodeId member, long grant, Optional<Boolean> mayDownloadParts)
            implements TransferMessage {
        /** An ordinary lease. */
        public FetchGranted(String key, NodeId member, long grant) {
            this(key, member, grant, Optional.empty());
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.fetchGranted(this);
        }
    }

    /**
     * A fetch has brought something since this was last said, or waits for its first byte: goes up to the root.
     *
     * @param whole all of the content is there: the last word of the fetch
     */
    record FetchProgressed(String key, NodeId member, long grant, boolean whole) implements TransferMessage {
        @Override
        public void accept(Visitor visitor) {
            visitor.fetchProgressed(this);
        }
    }

    /**
     * Queries the caches of all members. Those that have the content send {@link ContentKept}.
     *
     * @param lookup the number for the response, {@link CachesSearched}; absent from earlier releases, which expect none
     */
    record ContentSought(String key, Optional<Long> lookup) implements TransferMessage {
        @Override
        public void accept(Visitor visitor) {
            visitor.contentSought(this);
        }
    }

    /**
     * That member keeps content that was sought: goes up to the root.
     *
     * @param site the member's; absent from a version without sites
     */
    record ContentKept(String key, NodeId member, Optional<Site> site) implements TransferMessage {
        /** As version 4 sends it. */
        public ContentKept(String key, NodeId member) {
            this(key, member, Optional.empty());
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.contentKept(this);
        }
    }

    /**
     * The sender's subtree has searched its caches, and has sent its {@link ContentKept} messages: goes to the parent.
     *
     * @param lacksAllParts true if each of its members has confirmed that it has no part of a {@link Bundle}; absent from earlier releases
     */
    record CachesSearched(String key, long lookup, Optional<Boolean> lacksAllParts) implements TransferMessage {
        /** A response that says nothing about parts. */
        public CachesSearched(String key, long lookup) {
            this(key, lookup, Optional.empty());
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.cachesSearched(this);
        }
    }

    /** A member needs a share of its site's cross-site limit: goes up to the root. Earlier releases drop it. */
    record SlotWanted(NodeId member, long number, Site site, long limitBitsPerSecond, SiteSlot.Request request)
            implements TransferMessage {
        public SlotWanted {
            if (limitBitsPerSecond < 1) {
                throw new IllegalArgumentException("the cross-site limit must be positive, was " + limitBitsPerSecond);
            }
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.slotWanted(this);
        }
    }

    /** The response to the {@link SlotWanted} with the same number: goes down to the member. */
    record SlotGranted(NodeId member, long number, SiteSlot slot) implements TransferMessage {
        @Override
        public void accept(Visitor visitor) {
            visitor.slotGranted(this);
        }
    }

    /** A member could not dial a peer that a plan named, or has reached it after all: goes up to the root. Earlier releases drop it. */
    record Reachability(NodeId member, NodeId peer, boolean reachable) implements TransferMessage {
        @Override
        public void accept(Visitor visitor) {
            visitor.reachability(this);
        }
    }

    /** One method per kind. */
    interface Visitor {
        void announce(Announce message);

        void limit(Limit message);

        void signed(Signed message);

        void plan(Plan message);

        void routes(Routes message);

        void routeWanted(RouteWanted message);

        void recipientsNamed(RecipientsNamed message);

        void progress(Progress message);

        void ended(Ended message);

        void results(Results message);

        void accessTold(AccessTold message);

        void missed(Missed message);

        void recipientsJoined(RecipientsJoined message);

        void recipientsLeft(RecipientsLeft message);

        void claimFetch(ClaimFetch message);

        void fetchGranted(FetchGranted message);

        void fetchProgressed(FetchProgressed message);

        void contentSought(ContentSought message);

        void contentKept(ContentKept message);

        void cachesSearched(CachesSearched message);

        void slotWanted(SlotWanted message);

        void slotGranted(SlotGranted message);

        void reachability(Reachability message);
    }
}
