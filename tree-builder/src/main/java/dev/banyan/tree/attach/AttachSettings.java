package dev.banyan.tree.attach;

import dev.banyan.tree.config.Durations;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.latency.CoordinateSettings;
import java.time.Duration;

/**
 * Settings of the attachment machine, {@code banyan.tree.attach}; {@link #from} gives the reasons for its values.
 *
 * @param orphanSlots slots that only orphans and displacements may take; ignored below a fan-out of 3
 * @param outboundSlots most children that cannot be dialled, in addition to the fan-out
 * @param natSlots most children that are behind NAT in another network, in addition to both
 * @param beaconInterval between two beacons of the root
 * @param beaconTimeout a member whose last beacon is older is not attached
 * @param depthPatience how much longer a member waits for a beacon for each level below the first; half the beacon timeout at most
 * @param orphanGrace how long a member may be without a way to the root before it is struck, and how long a subtree waits for
 *     the ancestor that searches for it
 * @param reservationTime how long an accepted joiner has to dial
 * @param requestTimeout least wait for the answer to a request; four round trips if that is longer
 * @param handoverTime how long a node waits for the place of a child that is asked to leave it
 * @param probeTimeout least wait for answers to probes
 * @param retryDelay wait before an unsuccessful search begins anew
 * @param claimAfter search time after which the oldest reachable member may declare itself root
 * @param improveInterval between two looks for a better parent; doubles with each look in vain
 * @param improveIntervalMax most time between two such looks; at least {@code improveInterval}
 * @param improveMargin part of the delay to the root that a voluntary move must save
 * @param improveNoise how many times the spread of repeated measurements a voluntary move must save
 * @param improveMinimum least saving of a voluntary move
 * @param linkWeight how much the delay of a member's own link counts besides the delay to the root
 * @param exploreLimit full peers that a joiner that could have a parent already asks for their children
 * @param probeWidth probes sent at once
 * @param lookLimit full peers that one voluntary look for a better parent has redirect it; bounds the cost of a look in a large
 *     group
 * @param lookWidth peers that such a look probes first because they might be better by what is known of them
 * @param lookStale peers that it probes because they could have become better since they were last heard of
 * @param lookContacts peers that it probes by chance
 * @param lookRevisit for how many times the time between two looks a full peer whose children were of no help is not asked again
 * @param candidateLimit peers remembered as possible parents
 * @param reportInterval least time between two reports to the parent
 * @param rootPollInterval between two looks for another root
 * @param leaveTimeout most time a graceful leave waits for the children to move
 * @param memberRecordLimit membership records in one report
 * @param pathLimit longest path from the root; a longer one is refused as a fault
 * @param rosterLimit most members a node keeps account of
 * @param infersSites whether this node, as the root, infers sites from round-trip times if no member has a site label
 * @param idle when and how far heartbeats slow down
 * @param coordinate how network coordinates are learnt
 */
public record AttachSettings(
        int orphanSlots,
        int outboundSlots,
        int natSlots,
        Duration beaconInterval,
        Duration beaconTimeout,
        Duration depthPatience,
        Duration orphanGrace,
        Duration reservationTime,
        Duration requestTimeout,
        Duration handoverTime,
        Duration probeTimeout,
        Duration retryDelay,
        Duration claimAfter,
        Duration improveInterval,
        Duration improveIntervalMax,
        double improveMargin,
        double improveNoise,
        Duration improveMinimum,
        double linkWeight,
        int exploreLimit,
        int probeWidth,
        int lookLimit,
        int lookWidth,
        int lookStale,
        int lookContacts,
        double lookRevisit,
        int candidateLimit,
        Duration reportInterval,
        Duration rootPollInterval,
        Duration leaveTimeout,
        int memberRecordLimit,
        int pathLimit,
        int rosterLimit,
        boolean infersSites,
        IdleSettings idle,
        CoordinateSettings coordinate) {

    private static final int BEACONS_PER_TIMEOUT = 4;

    /** Reads the section {@code banyan.tree.attach}. */
    public static AttachSettings from(Section s) {
        AttachSettings settings = new AttachSettings(
                // Each would lower the fan-out of the tree by one, which costs 6 % of delay at a fan-out of 4 and
                // hardly speeds up repair.
                s.intBetween(0, 8, "orphan-slots", 0),
                s.intBetween(0, 1024, "outbound-slots"),
                // Each usually serves a whole branch. Together with their bulk links and the mail links, these fit
                // banyan.link.max-connections.
                s.intBetween(0, 4096, "nat-slots", 256),
                // A beacon costs some 30 bytes per member.
                s.positiveDuration("beacon-interval", Duration.ofMillis(200)),
                s.positiveDuration("beacon-timeout", Duration.ofSeconds(1)),
                // The topmost of a line of members acts first and tells the others. Simulated, 300 members, death
                // of the root: 40 parent changes, without it 1,458.
                s.duration("depth-patience", Duration.ofMillis(150)),
                s.positiveDuration("orphan-grace", Duration.ofSeconds(2)),
                // Six of the longest round trips on earth.
                s.positiveDuration("reservation-time", Duration.ofSeconds(2)),
                s.positiveDuration("request-timeout", Duration.ofMillis(600)),
                // Eight of the longest round trips on earth.
                s.positiveDuration("handover-time", Duration.ofSeconds(3)),
                s.positiveDuration("probe-timeout", Duration.ofMillis(400)),
                s.positiveDuration("retry-delay", Duration.ofMillis(200)),
                s.positiveDuration("claim-after", Duration.ofSeconds(3)),
                // Simulated, churn of 128 members, mean of 12 seeds: 3 s reaches 0.944 of the receivers, 5 s 0.938,
                // 1.5 s 0.939. 10,000 members that join within 200 s send 617 bytes of control per member and
                // second in the mean of 1,000 s, with a look-limit of 8.
                s.positiveDuration("improve-interval", Duration.ofSeconds(3)),
                // Simulated, 242 cities, fan-out 2: 40 s costs 1,210 bytes of control per member and second, 120 s
                // 1,040, for the same mean delay within 2 %. To begin anew when the delay has grown as well makes
                // whole subtrees look at once and gives 1.11 times that delay.
                s.positiveDuration("improve-interval-max", Duration.ofSeconds(60)),
                // Simulated, 242 cities: 0.1 costs 1 to 3 % of delay. improve-noise is what
                // damps noise.
                s.doubleBetween(0, 1, "improve-margin", 0.025),
                s.doubleBetween(0, 100, "improve-noise", 2.0),
                s.duration("improve-minimum", Duration.ofMillis(2)),
                // Larger makes links shorter, so that fewer copies cross each physical one, and delays longer.
                // Planned on a transit-stub graph of 256 members: a mean link stress of 2.8 with 0, 2.1 with 0.2,
                // 1.9 with 0.5, for the same mean delay. Simulated, 242 cities, fan-out 4: a largest delay of 1.08
                // times the Compact Tree's with 0.25, up to 1.36 with 0.5.
                s.doubleBetween(0, 10, "link-weight", 0.25),
                // Simulated, 242 cities, fan-out 4 and 2: one in a hundred joins takes 3.6 to 5.3 s with 6, 2.4 to
                // 4.2 s with 3; but with 3 orphans find places where the next death hurts more: churn of 128
                // members, 0.926 of the receivers reached instead of 0.938.
                s.intBetween(1, 64, "explore-limit", 5),
                s.intBetween(1, 64, "probe-width", 8),
                // Simulated, 2,048 members on a transit-stub graph: 16 gives a mean delay of 0.929 times the
                // Compact Tree's, 2.06 parent changes and 779 bytes of control per member and second; 8 gives
                // 0.966, 2.37 and 794.
                s.intBetween(1, 1024, "look-limit", 16),
                s.intBetween(1, 64, "look-width", 8),
                // Without them a member learns of changes elsewhere by chance alone. Simulated, 242 cities, fan-out
                // 4: 6 and 6 contacts give a largest delay of 1.08 times the Compact Tree's, 3 and 3 give 1.16.
                s.intBetween(0, 64, "look-stale", 6),
                s.intBetween(0, 64, "look-contacts", 6),
                // Larger: looks go farther with as many messages, and see changes later.
                s.doubleBetween(0, 1000, "look-revisit", 2.0),
                // With fewer than one look measures, a member forgets what it has just measured.
                s.intBetween(8, 4096, "candidate-limit", 96),
                s.positiveDuration("report-interval", Duration.ofMillis(50)),
                // Bounds how long two trees live side by side.
                s.positiveDuration("root-poll-interval", Duration.ofSeconds(2)),
                s.positiveDuration("leave-timeout", Duration.ofSeconds(3)),
                // About 16 KiB.
                s.intBetween(1, 4096, "certificate-limit", 128),
                // Far beyond log(N).
                s.intBetween(4, 1024, "path-limit", 128),
                // Some 200 bytes each.
                s.intBetween(16, 10_000_000, "roster-limit", 200_000),
                s.flag("infer-sites"),
                IdleSettings.from(s),
                CoordinateSettings.from(s.section("coordinate")));
        Duration leastTimeout = settings.beaconInterval.multipliedBy(BEACONS_PER_TIMEOUT);
        if (settings.beaconTimeout.compareTo(leastTimeout) < 0) {
            throw s.bad(
                    "beacon-timeout",
                    "must be at least " + BEACONS_PER_TIMEOUT + " times beacon-interval ("
                            + Durations.text(settings.beaconInterval) + "), was "
                            + Durations.text(settings.beaconTimeout));
        }
        if (settings.improveIntervalMax.compareTo(settings.improveInterval) < 0) {
            throw s.bad(
                    "improve-interval-max",
                    "must not be shorter than improve-interval (" + Durations.text(settings.improveInterval) + "), was "
                            + Durations.text(settings.improveIntervalMax));
        }
        return settings;
    }

    /** Slots that a node of that fan-out keeps for orphans: none below 3, where keeping one would make chains. */
    int orphanSlotsOf(int slots) {
        return slots >= 3 ? Math.min(orphanSlots, slots - 2) : 0;
    }
}
