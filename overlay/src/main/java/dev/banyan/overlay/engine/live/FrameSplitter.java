package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.Departed;
import dev.banyan.overlay.engine.live.core.Extent;
import dev.banyan.overlay.engine.live.core.LiveFrame;
import dev.banyan.overlay.engine.live.core.LiveMembershipRecord;
import dev.banyan.overlay.engine.live.core.SubscriberCount;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/** Splits an oversized frame into several of the same kind, by distributing the entries of its lists among them. */
record FrameSplitter(int limitBytes) {
    /**
     * Returns the parts in order. A frame of a kind that cannot be split is returned unchanged, even if it is too long.
     */
    List<LiveFrame> split(LiveFrame frame) {
        return switch (frame) {
            case LiveFrame.Positions positions ->
                split(positions.held(), FrameWriter::heldRange, LiveFrame.Positions::new);
            case LiveFrame.Interest interest ->
                split(interest.interests(), FrameWriter::topicInterest, LiveFrame.Interest::new);
            case LiveFrame.Evicted evicted -> split(evicted.departed(), FrameWriter::departed, LiveFrame.Evicted::new);
            case LiveFrame.Floors floors ->
                split(floors.floors(), FrameWriter::floor, some -> new LiveFrame.Floors(floors.term(), some));
            case LiveFrame.Report report -> split(report);
            default -> List.of(frame);
        };
    }

    private <T> List<LiveFrame> split(
            List<T> entries, BiConsumer<FrameWriter, T> writer, Function<List<T>, LiveFrame> createPart) {
        PartSize partSize = new PartSize(createPart.apply(List.of()));
        List<LiveFrame> parts = new ArrayList<>();
        int from = 0;
        for (int i = 0; i < entries.size(); i++) {
            T entry = entries.get(i);
            if (partSize.addStartsNewPart(out -> writer.accept(out, entry))) {
                parts.add(createPart.apply(entries.subList(from, i)));
                from = i;
            }
        }
        parts.add(createPart.apply(entries.subList(from, entries.size())));
        return parts;
    }

    private List<LiveFrame> split(LiveFrame.Report report) {
        ReportParts parts = new ReportParts(report.height());
        report.memberRecords().forEach(entry -> parts.add(entry, FrameWriter::memberRecord, parts.memberRecords));
        report.topics().forEach(entry -> parts.add(entry, FrameWriter::subscriberCount, parts.topics));
        report.extents().forEach(entry -> parts.add(entry, FrameWriter::extent, parts.extents));
        report.departed().forEach(entry -> parts.add(entry, FrameWriter::departed, parts.departed));
        parts.finishPart();
        return parts.finishedParts;
    }

    /** Counts the bytes of the part that is being filled. */
    private final class PartSize {
        private static final int LIST_LENGTH_BYTES_MAX = 4;
        private static final int LISTS_PER_FRAME_MAX = 4;

        private final int emptyBytes;
        private int bytes;

        PartSize(LiveFrame empty) {
            this.emptyBytes = LiveFrameSize.of(empty) + LISTS_PER_FRAME_MAX * LIST_LENGTH_BYTES_MAX;
            this.bytes = emptyBytes;
        }

        /** Counts an entry, and returns whether that entry must be the first of a new part. */
        boolean addStartsNewPart(Consumer<FrameWriter> entry) {
            FrameOut.Counter counter = new FrameOut.Counter();
            entry.accept(new FrameWriter(counter, false));
            boolean full = bytes > emptyBytes && bytes + counter.bytes() > limitBytes;
            bytes = (full ? emptyBytes : bytes) + counter.bytes();
            return full;
        }
    }

    /** Collects the entries of a report into parts. */
    private final class ReportParts {
        private final int height;
        private final PartSize partSize;
        private final List<LiveFrame> finishedParts = new ArrayList<>();
        private final List<LiveMembershipRecord> memberRecords = new ArrayList<>();
        private final List<SubscriberCount> topics = new ArrayList<>();
        private final List<Extent> extents = new ArrayList<>();
        private final List<Departed> departed = new ArrayList<>();

        ReportParts(int height) {
            this.height = height;
            this.partSize = new PartSize(new LiveFrame.Report(height, List.of(), List.of(), List.of(), List.of()));
        }

        private <T> void add(T entry, BiConsumer<FrameWriter, T> writer, List<T> list) {
            if (partSize.addStartsNewPart(out -> writer.accept(out, entry))) {
                finishPart();
            }
            list.add(entry);
        }

        void finishPart() {
            finishedParts.add(new LiveFrame.Report(height, memberRecords, topics, extents, departed));
            memberRecords.clear();
            topics.clear();
            extents.clear();
            departed.clear();
        }
    }
}
