package dev.banyan.overlay.group;

import dev.banyan.overlay.bulk.coordinator.CoordinatorSettings;
import dev.banyan.overlay.bulk.plan.StripePlanner;
import dev.banyan.overlay.bulk.transfer.StripeSet;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.link.LinkSettings;
import dev.banyan.overlay.live.core.LiveSettings;
import dev.banyan.overlay.member.MemberLabels;
import dev.banyan.overlay.state.core.StateSettings;
import dev.banyan.overlay.topic.TopicSettings;
import dev.banyan.overlay.transfers.SpoolSettings;
import dev.banyan.tree.attach.AttachSettings;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.member.BuilderSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Settings of a node's groups.
 *
 * @param fanOut most children; 0 to 1024
 * @param rootPreference how much this node wants to be root
 * @param builder who finds out which members are near
 * @param directory how transfers are announced and reported
 * @param live how live streams move
 * @param topic how topics use them
 * @param state how much of the values that members share
 * @param labels what this node says of itself, by name
 * @param leaveTimeout how long a node that leaves waits until all have what it published
 * @param receiveDirectory where files go unless the application says otherwise
 * @param spool where content without a file lies while it is sent
 * @param chunkBytesMax largest chunk of a file that this node sends
 * @param stripes most stripes of a file that this node sends
 * @param stripedBytesMin smallest file that is sent in more than one
 * @param eventBuffer events that wait for a slow consumer of the API
 * @param journalSize events that are kept for whoever asks what happened
 * @param slowNames receivers that were too slow, by topic, that are counted by name
 * @param settle how long a node that knows nobody waits before it takes itself for alone
 * @param surveyLimit most members asked for a survey
 * @param surveyTimeout how long a survey waits for the last answer
 * @param rebuildMail messages that wait while it is rebuilt
 * @param controlBytesMax largest tree or transfer message on a link
 */
public record GroupSettings(
        int fanOut,
        int rootPreference,
        AttachSettings attach,
        BuilderSettings builder,
        CoordinatorSettings directory,
        LiveSettings live,
        TopicSettings topic,
        StateSettings state,
        SortedMap<String, String> labels,
        Duration leaveTimeout,
        Optional<Path> receiveDirectory,
        SpoolSettings spool,
        int chunkBytesMax,
        int stripes,
        long stripedBytesMin,
        int eventBuffer,
        int journalSize,
        int slowNames,
        Duration settle,
        int surveyLimit,
        Duration surveyTimeout,
        int rebuildMail,
        int controlBytesMax) {
    /** Of a file, without its content. */
    private static final int ANNOUNCEMENT_BYTES_MAX = 4096;
    /** Unless they are as small as can be. */
    private static final int CHUNKS_OF_VERSION_MAX = 16_384;

    /** Reads {@code banyan}. */
    public static GroupSettings from(Section banyan) {
        Section tree = banyan.section("tree");
        Section bulk = banyan.section("bulk");
        Section live = banyan.section("live");
        LinkSettings link = LinkSettings.from(banyan.section("link"));
        AttachSettings attach = AttachSettings.from(tree.section("attach"));
        LiveSettings streams = LiveSettings.from(live, attach.orphanGrace(), link.unsentLimit());
        Section membership = banyan.section("membership");
        // A hop of 100 Mbit/s holds it for 84 ms.
        int chunkBytesMax = (int) bulk.bytesBetween(16 * 1024, 4 * 1024 * 1024, "max-chunk", 1024 * 1024);
        if (Integer.bitCount(chunkBytesMax) != 1) {
            throw bulk.bad("max-chunk", "must be a power of two, was " + chunkBytesMax);
        }
        CoordinatorSettings directory = CoordinatorSettings.from(bulk);
        int controlBytesMax = link.controlFrameLimit();
        if (directory.inlineMax() > 0 && directory.inlineMax() > controlBytesMax - ANNOUNCEMENT_BYTES_MAX) {
            throw bulk.bad(
                    "inline-limit",
                    "must be at least " + ANNOUNCEMENT_BYTES_MAX + " below banyan.link.control-frame-limit ("
                            + controlBytesMax + "), was " + directory.inlineMax());
        }
        return new GroupSettings(
                tree.intBetween(0, 1024, "fan-out"),
                tree.intBetween(-1000, 1000, "root-preference"),
                attach,
                BuilderSettings.from(tree),
                directory,
                streams,
                TopicSettings.from(banyan.section("topic"), streams),
                StateSettings.from(banyan.section("state"), controlBytesMax),
                MemberLabels.from(banyan),
                live.duration("leave-timeout"),
                bulk.optionalPath("receive-directory"),
                SpoolSettings.from(bulk.section("spool")),
                chunkBytesMax,
                // More: a lost member breaks a smaller part, and each chunk takes longer on the way.
                bulk.intBetween(1, StripeSet.COUNT_MAX, "stripes", 4),
                // Smaller files go down the group's tree, which needs no plan.
                bulk.bytesBetween(0, TransferHeader.FILE_BYTES_MAX, "striped-from", 1024 * 1024),
                banyan.intBetween(1, 1_000_000, "event-buffer"),
                banyan.intBetween(1, 1_000_000, "journal-size", 500),
                banyan.intBetween(0, 100_000, "slow-names", 100),
                // One and a half times the interval in which Pekko gossips of new actors. Longer avoids a needless
                // tree of one that must merge.
                membership.duration("settle", Duration.ofSeconds(3)),
                membership.intBetween(1, 100_000, "survey-limit", 5000),
                membership.positiveDuration("survey-timeout", Duration.ofSeconds(2)),
                // Some seconds of a busy node.
                membership.intBetween(100, 10_000_000, "rebuild-mail", 100_000),
                controlBytesMax);
    }

    /** Most time that a node takes its leave of a group: its streams, its results and its children are waited for one after the other. */
    public Duration longestLeave() {
        return leaveTimeout.plus(directory.leaveTimeout()).plus(attach.leaveTimeout());
    }

    /**
     * Stripes of a file for so many receivers; one where a file is so small that it is over before a plan has come. Of others even that to
     * nobody yet has more, if the setting allows: who joins later is planned for as well, and takes nothing that others have from the source.
     */
    public int stripesFor(long fileBytes, int receivers) {
        return fileBytes < stripedBytesMin ? 1 : StripePlanner.stripesFor(Math.max(2, receivers), stripes);
    }

    /** The same of a file for some members alone, to whom it goes by a plan however small it is. */
    public int stripesForSome(long fileBytes, int receivers) {
        long chunks = 1 + fileBytes / TransferHeader.CHUNK_BYTES_MIN;
        return (int) Math.min(chunks, StripePlanner.stripesFor(receivers, stripes));
    }

    /** Chunks small enough to flow through a tree of some levels and large enough to cost little. */
    public int preferredChunkBytes(long fileBytes, int stripes) {
        // Architecture 7: depth x fan-out x chunk <= file / 10, for four levels of this fan-out; a quarter of that for
        // stripes, which take no longer than one copy does.
        long most = fileBytes / (stripes == 1 ? 10L * 4 * Math.max(1, fanOut) : 40L * 4 * stripes);
        long wanted = Math.max(16 * 1024, Math.min(chunkBytesMax, most));
        return (int) Long.highestOneBit(wanted);
    }

    /**
     * Chunks of a file whose receivers may have an earlier version: a change costs a chunk, so they are small. But many cost processor time, 1.6 times as much
     * for a file of 1 GB.
     */
    public int preferredChunkBytesAgain(long fileBytes, int stripes) {
        long fine = Math.max(TransferHeader.CHUNK_BYTES_MIN, Long.highestOneBit(fileBytes / CHUNKS_OF_VERSION_MAX) * 2);
        return (int) Math.min(fine, preferredChunkBytes(fileBytes, stripes));
    }
}
