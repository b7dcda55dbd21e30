package dev.banyan.tree.attach;

import dev.banyan.tree.backoff.Backoff;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.site.MemberTree;
import dev.banyan.tree.site.SiteAdvice;
import dev.banyan.tree.site.SiteInference;
import dev.banyan.tree.site.SiteMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Maintains this node's {@link Site} and forwards {@link SiteMessage}s. After the tree has changed, the root also runs periodic rounds:
 * {@link SiteInference} assigns sites to the members, and then {@link SiteAdvice} suggests new parents to them.
 */
final class SiteDuty {
    /** The shortest interval between rounds. It leaves enough time for the measurements that a round requests. */
    private static final long INTERVAL_MIN_NANOS = Duration.ofSeconds(3).toNanos();

    /** A round visits all members, so the shortest interval is scaled by {@code max(1, members / this value)}. */
    private static final int MEMBERS_PER_MIN_INTERVAL = 5000;

    /** The number of rounds in an unchanged tree after which the interval between rounds starts to double. */
    private static final int ROUNDS_BEFORE_BACKOFF = 8;

    private static final int DOUBLINGS_MAX = 6;

    private final AttachParts parts;
    private final AttachContext context;
    private SiteInference inference = new SiteInference();
    private boolean inferenceDue;
    private boolean paused;

    /** The last seen sum of the roster's and the link survey's revisions; -1 forces new rounds. */
    private long seenRevision = -1;

    private int roundsSinceRestart;
    private long nextRoundNanos = Long.MAX_VALUE;

    SiteDuty(AttachParts parts) {
        this.parts = parts;
        this.context = parts.context;
    }

    /** Applies a change of the configured site label. A node that had no label and still has none keeps its site. */
    void labelChanged(Site site) {
        if (site.isLabelled() || context.site().isLabelled()) {
            setAndReportSite(site.isLabelled() ? site : unlabelledSite());
        }
    }

    /**
     * Updates an unlabelled node's site after its public address has changed. The caller must report the change with
     * {@link PlaceChanges#ownDescriptionChanged}.
     */
    void natChanged() {
        Site site = context.site();
        Site unlabelled = unlabelledSite();
        if (!site.isLabelled() && (site.isNatSite() || unlabelled.isNatSite()) && !site.sharesNetworkWith(unlabelled)) {
            setSite(unlabelled);
        }
    }

    /**
     * Returns the site that this node has without a label. A node behind NAT whose parent is also behind NAT joins the
     * parent's site, because it can have reached that parent only within one local network. Any other node behind
     * NAT forms its own site. The remaining nodes have no site.
     */
    private Site unlabelledSite() {
        if (!context.self.isBehindNat()) {
            return Site.NONE;
        }
        return parts.place
                .parentSite()
                .filter(site -> parts.place.parent() != null && site.isNatSite())
                .orElseGet(() -> Site.behindNat(
                        context.self.connectivityOrDirect().publicAddress(),
                        context.id().name()));
    }

    private void setAndReportSite(Site site) {
        if (setSite(site) && !parts.place.isRoot()) {
            parts.changes.ownDescriptionChanged("this node is in another site");
        }
    }

    /** Sets this node's site and notifies the children. Returns whether the site has changed. */
    private boolean setSite(Site site) {
        if (site.equals(context.site())) {
            return false;
        }
        context.self = context.self.withSite(site);
        context.publish(new TreeEvent.SiteChanged(site));
        parts.children.all().forEach(child -> context.sendOnLink(child.id(), new SiteMessage.ParentSite(site)));
        parts.linkSurvey.markStale();
        seenRevision = -1;
        return true;
    }

    /** Sends a new child this node's site, which may have changed since the child was accepted. */
    void sendSiteToNewChild(NodeId child) {
        if (!context.site().isNone()) {
            context.sendOnLink(child, new SiteMessage.ParentSite(context.site()));
        }
    }

    /** Pauses or resumes rounds. They pause during a transfer, when no member moves and queueing skews round trips. */
    void setPaused(boolean nowPaused) {
        paused = nowPaused;
        if (!paused && parts.place.isRoot() && nextRoundNanos != Long.MAX_VALUE) {
            // Members ignore advice during a transfer, so repeat the advice soon.
            restartRounds();
        }
    }

    void received(NodeId from, SiteMessage message) {
        handle(message, parts.place.hasParent(from), parts.children.get(from));
    }

    /** Handles a message from the parent, this node or {@code child}. Ignores one from the wrong direction. */
    private void handle(SiteMessage message, boolean fromParentOrSelf, Children.@Nullable Child child) {
        switch (message) {
            case SiteMessage.ParentSite parent -> onParentSite(fromParentOrSelf, parent.site());
            case SiteMessage.Advise advise -> onAdvise(fromParentOrSelf, advise);
            case SiteMessage.Assign assign -> onAssign(fromParentOrSelf, assign);
            case SiteMessage.Measure measure -> onMeasure(fromParentOrSelf, measure);
            case SiteMessage.Links links -> onLinks(child, links);
            case SiteMessage.Measured measured -> onMeasured(child, measured);
        }
    }

    private void onParentSite(boolean fromParentOrSelf, Site site) {
        if (fromParentOrSelf) {
            parts.place.parentSite(site);
            if (context.site().isNatSite() && site.isNatSite()) {
                setAndReportSite(site);
            }
        }
    }

    private void onAdvise(boolean fromParentOrSelf, SiteMessage.Advise message) {
        if (fromParentOrSelf
                && passDown(List.of(message.member()), _ -> message)
                && !message.parents().isEmpty()) {
            parts.improvement.followAdvice(message.parents());
        }
    }

    private void onAssign(boolean fromParentOrSelf, SiteMessage.Assign message) {
        boolean isForThisNode =
                fromParentOrSelf && passDown(message.members(), below -> new SiteMessage.Assign(below, message.site()));
        if (isForThisNode
                && !context.site().isLabelled()
                && !message.site().isLabelled()
                && !context.self.isBehindNat()) {
            setAndReportSite(message.site());
        }
    }

    private void onMeasure(boolean fromParentOrSelf, SiteMessage.Measure message) {
        if (fromParentOrSelf
                && passDown(message.members(), below -> new SiteMessage.Measure(below, message.landmarks()))) {
            parts.linkSurvey.measure(message.landmarks());
        }
    }

    private void onLinks(Children.@Nullable Child child, SiteMessage.Links message) {
        if (child != null) {
            child.links = message;
            parts.linkSurvey.markStale();
        }
    }

    private void onMeasured(Children.@Nullable Child child, SiteMessage.Measured message) {
        if (child != null && child.id().equals(parts.roster.via(message.member()))) {
            forwardToRoot(message);
        }
    }

    void forwardToRoot(SiteMessage.Measured message) {
        NodeId parent = parts.place.parent();
        if (parts.place.isRoot()) {
            inference.measured(message);
        } else if (parent != null) {
            context.sendOnLink(parent, message);
        }
    }

    long nextWakeNanos() {
        return parts.place.isRoot() && !paused ? nextRoundNanos : Long.MAX_VALUE;
    }

    void tick() {
        if (!parts.place.isRoot()) {
            seenRevision = -1;
            return;
        }
        long revision = parts.roster.revision() + parts.linkSurvey.revision();
        if (revision != seenRevision) {
            seenRevision = revision;
            inferenceDue = true;
            restartRounds();
        }
        if (context.now() >= nextWakeNanos()) {
            roundsSinceRestart++;
            nextRoundNanos = runRound() ? context.now() + intervalNanos() : Long.MAX_VALUE;
        }
    }

    /** Resets the interval between rounds to its minimum. */
    private void restartRounds() {
        roundsSinceRestart = 0;
        nextRoundNanos = Math.min(nextRoundNanos, context.now() + intervalNanos());
    }

    private long intervalNanos() {
        int doublings = Math.min(DOUBLINGS_MAX, Math.max(0, roundsSinceRestart - ROUNDS_BEFORE_BACKOFF));
        return Backoff.doubled(
                INTERVAL_MIN_NANOS * Math.max(1, parts.roster.size() / MEMBERS_PER_MIN_INTERVAL), doublings);
    }

    /** Runs one round of inference and advice. Returns whether another round is needed. */
    private boolean runRound() {
        MemberTree tree = new MemberTree(context.self);
        parts.roster.forEach(tree::add);
        // Skip inference while starved, because round-trip times then reflect queueing. The advice does not use them.
        List<SiteMessage> messages = new ArrayList<>(inferenceDue && !context.starved ? infer() : List.of());
        List<SiteMessage.Advise> advice = SiteAdvice.of(tree);
        messages.addAll(advice);
        messages.forEach(message -> handle(message, true, null));
        return inferenceDue || !advice.isEmpty();
    }

    /**
     * Runs one round of inference, and returns the messages to send. Members behind NAT are left out, because they have
     * their own sites and cannot be measured. If inference is not possible, for example because it is disabled or a
     * member has a label, the messages withdraw the sites that were inferred earlier.
     */
    private List<SiteMessage> infer() {
        MemberTree tree = new MemberTree(context.self);
        parts.roster.forEach((member, parent) -> {
            if (!member.isBehindNat()) {
                tree.add(member, parent);
            }
        });
        boolean canInfer = context.settings.infersSites()
                && !context.self.isBehindNat()
                && tree.members().stream()
                        .allMatch(member ->
                                member.site().filter(site -> !site.isLabelled()).isPresent());
        if (!canInfer) {
            inference = new SiteInference();
            inferenceDue = false;
            return SiteInference.withdrawalMessages(tree);
        }
        SiteInference.Round round = inference.runRound(tree, parts.linkSurvey.summary());
        inferenceDue = !round.settled();
        return round.messages();
    }

    /**
     * Forwards a message towards the given members: each child receives a copy addressed to the members in that child's subtree.
     * Returns whether this node is itself one of the members.
     */
    private boolean passDown(List<NodeId> members, Function<List<NodeId>, SiteMessage> messageForMembers) {
        Map<NodeId, List<NodeId>> byChild = new LinkedHashMap<>();
        for (NodeId member : members) {
            NodeId child = parts.roster.via(member);
            if (child != null && parts.children.contains(child)) {
                byChild.computeIfAbsent(child, _ -> new ArrayList<>()).add(member);
            }
        }
        byChild.forEach((child, below) -> context.sendOnLink(child, messageForMembers.apply(below)));
        return members.contains(context.id());
    }
}
