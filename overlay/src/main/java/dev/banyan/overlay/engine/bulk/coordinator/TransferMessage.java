package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.plan.Routing;
import dev.banyan.overlay.engine.bulk.plan.StripePlan;
import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.overlay.engine.bulk.transfer.SiteSlot;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferSignature;
import dev.banyan.overlay.engine.bulk.transfer.UntrustedText;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.util.List;
import java.util.Optional;

/**
 * Messages between the {@link TransferCoordinator}s of nodes that are neighbours in the group's tree. Delivery is
 * reliable and ordered while the tree link is open.
 */
public sealed interface TransferMessage {
    /**
     * Announces a transfer to a neighbour. A node sends it to all neighbours when it starts or first learns of the
     * transfer, and on every new tree link. It repeats the announcement, for example when {@code sourceBelow} changes.
     *
     * @param sourceBelow whether the sender is the source or has it in its subtree, so that results must go to the
     *     sender
     * @param complete whether the sender is the source or has the whole file; two complete neighbours need no bulk link
     * @param limit the newest rate limit that the sender knows
     * @param content the content of a small file, if the {@link InlineBudget} allows it; absent in repeated
     *     announcements and in those sent for a new tree link
     * @param trace the sender's {@code traceparent} (W3C Trace Context), if the transfer is traced
     * @param sparesEarlier true if earlier transfers of the same file name continue for the recipients that this
     *     transfer omits, and otherwise absent; see {@link TransferRecord#sparesEarlier}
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
        /**
         * The maximum length of a trace context. A longer context can only come from a later version of the format, so it is
         * dropped and the transfer continues untraced.
         */
        private static final int TRACE_CHARS_MAX = 128;

        public Announce {
            trace = trace.filter(traceParent -> traceParent.length() <= TRACE_CHARS_MAX);
        }

        public Announce withTrace(Optional<String> traceParent) {
            return new Announce(header, sourceBelow, complete, limit, content, traceParent, sparesEarlier);
        }
    }

    /**
     * Ends a transfer.
     *
     * @param sourceGone true if the root ends the transfer on behalf of a source that is missing from the tree.
     *     The source rejects such a message, and so does a node that reaches the source through a neighbour other than
     *     the sender. A new announcement restarts the transfer. False if the transfer has ended permanently for the
     *     whole group.
     * @param cause a machine-readable {@link TransferEndCause}, whereas {@code reason} is text for users
     */
    record Ended(TransferId id, String reason, boolean sourceGone, Optional<String> cause) implements TransferMessage {
        /** The maximum length of a cause. A longer code can only come from a later release, and is dropped. */
        private static final int CAUSE_CHARS_MAX = 64;

        public Ended {
            reason = UntrustedText.sanitiseReason(reason);
            cause = cause.filter(code -> code.length() <= CAUSE_CHARS_MAX);
        }

        public Ended(TransferId id, String reason, boolean sourceGone) {
            this(id, reason, sourceGone, Optional.empty());
        }
    }

    /**
     * The members' results that have changed since the sender's last such message on this link.
     *
     * @param rosterCovered whether these results, with all earlier ones on this link, include every recipient in the
     *     roster
     */
    record Results(TransferId id, List<ResultEntry> entries, boolean rosterCovered) implements TransferMessage {
        public Results {
            entries = List.copyOf(entries);
        }
    }

    /**
     * A part of a transfer's plan, flooded from the root to all members.
     *
     * @param epoch the plan's sequence number, which forms its version together with {@code root}
     * @param first the index, in the whole plan, of the first of these seats
     * @param seatCount the number of seats in the whole plan
     */
    record Plan(TransferId id, long epoch, NodeId root, int first, int seatCount, List<StripePlan.Seat> seats)
            implements TransferMessage, PlanPiece {
        public Plan {
            seats = List.copyOf(seats);
        }
    }

    /**
     * The routes of some members, sent from the root toward those members. A message without routes only notifies a
     * neighbour of the version of the plan.
     *
     * @param seatCount the number of members in the whole plan
     * @param distributing whether the root is sending all members their routes, so that the members need not send
     *     {@link RouteWanted}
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
    }

    /**
     * Asks the root for a member's route, because the member has no usable one or needs its pull peers. Only a
     * requested route lists pull peers.
     */
    record RouteWanted(TransferId id, NodeId member) implements TransferMessage {}

    /** Sends the root a batch of the recipients' names, if they are too many for the announcement (a selection). */
    record RecipientsNamed(TransferId id, List<String> names) implements TransferMessage {
        public RecipientsNamed {
            names = List.copyOf(names);
        }
    }

    /**
     * Reports how many bytes of the file have been received and verified. The number is a sum over the sender and all
     * members whose path to the source leads through the sender. Sent only in a transfer that has enough members for
     * {@link ResultReports#enableSumsIfLarge} to enable these sums.
     */
    record Progress(TransferId id, long verifiedBytes) implements TransferMessage {
        public Progress {
            if (verifiedBytes < 0) {
                throw new IllegalArgumentException("the progress of " + id + " is negative: " + verifiedBytes);
            }
        }
    }

    /**
     * The source's signature of a transfer. Once the signature exists, this message follows each announcement.
     */
    record Signed(TransferId id, TransferSignature signature) implements TransferMessage {}

    /** Changes the rate limit of an announced transfer. Flooded to all members. */
    record Limit(TransferId id, TransferLimit limit) implements TransferMessage {}

    /** Reports a member's measured download and upload rates to the root. The latest report wins. */
    record AccessTold(NodeId member, AccessRate rate) implements TransferMessage {}

    /**
     * Asks the root about members that have not finished the transfer, and from which the source has received no result
     * for at least {@link CoordinatorSettings#lostPatience}. If such a member is not in the root's roster, the
     * root reports it to the source as gone after a timeout.
     */
    record Missed(TransferId id, List<NodeId> members) implements TransferMessage {
        public Missed {
            members = List.copyOf(members);
        }
    }

    /** Notifies the root that these members have joined a download, so that it includes them in its plans. */
    record RecipientsJoined(TransferId id, List<NodeId> members) implements TransferMessage {
        public RecipientsJoined {
            members = List.copyOf(members);
        }
    }

    /**
     * Notifies the root that these members have evicted or failed to store the content of a download, so that it
     * removes them from its plans.
     */
    record RecipientsLeft(TransferId id, List<NodeId> members) implements TransferMessage {
        public RecipientsLeft {
            members = List.copyOf(members);
        }
    }

    /**
     * Asks the root for a lease to download content that the member needs and is not receiving from the group.
     *
     * @param stalledGrant the epoch (sequence number) of the lease whose download has stopped delivering data to the
     *     member; 0 if the member knows of no such lease
     * @param preloads whether the requesting member will also send the content to members that have not requested it.
     *     If so, a member that reports a cached copy after the lease has been granted does not take over the download
     * @param authorized present if the client has proved its right to read, so that members may also supply the
     *     content from outside their caches
     */
    record ClaimFetch(String key, NodeId member, long stalledGrant, boolean preloads, Optional<Boolean> authorized)
            implements TransferMessage {}

    /**
     * Grants a member the lease to download content for the group, or denies it (see {@code mayDownloadParts}). A grant
     * travels down the reverse path of the member's {@link ClaimFetch} or {@link ContentKept}.
     *
     * @param grant the epoch of the lease
     * @param mayDownloadParts present only for a bundle that no member has cached. A bundle is a set of small blobs
     *     (parts) that share a lease. True permits the member to download the parts. False denies the lease; the
     *     message then goes to all members, so that they request the parts separately
     */
    record FetchGranted(String key, NodeId member, long grant, Optional<Boolean> mayDownloadParts)
            implements TransferMessage {}

    /**
     * Reports to the root that a download has made progress since the last report, or still awaits its first byte.
     *
     * @param whole whether this is the last report, because the download is complete or the member gives up its lease
     */
    record FetchProgressed(String key, NodeId member, long grant, boolean whole) implements TransferMessage {}

    /**
     * Offers the lease of a slow download to one of its recipients; see {@link LeaseHandovers}. The message travels along
     * the tree from the download's source to that member, and has no response.
     *
     * @param grant the epoch of the offered lease
     * @param bytesPerSecond the current rate of the download
     * @param probeBytes the bytes that the member must obtain from the origin within a second in order to accept
     */
    record LeaseOffered(String key, NodeId member, long grant, long bytesPerSecond, long probeBytes)
            implements TransferMessage {
        public LeaseOffered {
            if (bytesPerSecond < 1 || probeBytes < 1) {
                throw new IllegalArgumentException(
                        "the rates of an offer must be positive, were " + bytesPerSecond + " and " + probeBytes);
            }
        }
    }

    /**
     * Queries the caches of all members. Those that have the content send {@link ContentKept}.
     *
     * @param lookup the lookup's sequence number, which is echoed in the response, {@link CachesSearched}
     * @param authorized as in {@link ClaimFetch}
     */
    record ContentSought(String key, long lookup, Optional<Boolean> authorized) implements TransferMessage {}

    /**
     * Reports to the root that the member has the queried content in its cache. {@code site} is absent if the member
     * has no site.
     */
    record ContentKept(String key, NodeId member, Optional<Site> site) implements TransferMessage {}

    /**
     * Answers {@link ContentSought}. It reports to the parent that the members of the sender's subtree have searched
     * their caches and have sent their {@link ContentKept} messages, or have missed their deadline.
     *
     * @param lacksAllParts true if no member of the subtree has any part of the queried bundle; otherwise absent
     */
    record CachesSearched(String key, long lookup, Optional<Boolean> lacksAllParts) implements TransferMessage {}

    /** Asks the root for a time slot under the cross-site rate limit; {@code number} identifies the request. */
    record SlotWanted(NodeId member, long number, Site site, long limitBitsPerSecond, SiteSlot.Request request)
            implements TransferMessage {
        public SlotWanted {
            if (limitBitsPerSecond < 1) {
                throw new IllegalArgumentException("the cross-site limit must be positive, was " + limitBitsPerSecond);
            }
        }
    }

    /** The root's response to the member's {@link SlotWanted} with the same number. */
    record SlotGranted(NodeId member, long number, SiteSlot slot) implements TransferMessage {}

    /**
     * Reports to the root that a member could not connect to a peer that a plan named, or that a later attempt has
     * succeeded.
     *
     * @param isolated present and true if the dial failed, and the member has had no bulk link in that transfer except
     *     with its tree neighbours
     */
    record Reachability(NodeId member, NodeId peer, boolean reachable, Optional<Boolean> isolated)
            implements TransferMessage {}
}
