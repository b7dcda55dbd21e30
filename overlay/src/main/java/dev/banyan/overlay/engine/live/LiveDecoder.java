package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.Departed;
import dev.banyan.overlay.engine.live.core.Extent;
import dev.banyan.overlay.engine.live.core.LiveFrame;
import dev.banyan.overlay.engine.live.core.LiveMembershipRecord;
import dev.banyan.overlay.engine.live.core.SubscriberCount;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the control frames that arrive on one link, in order of arrival. It reassembles a {@link LiveFrame.Report}
 * that was split because of its size. Every numeric field is validated, and memory use is proportional to the bytes
 * received. Not thread-safe. After an error, the decoder is unusable and the link must be closed.
 */
public final class LiveDecoder {
    private final FrameReader reader = new FrameReader();
    private @Nullable PartialReport partialReport;

    /**
     * Decodes one payload, without consuming it or changing its reference count.
     *
     * @return the frame; null if the payload is part of a split {@link LiveFrame.Report} and more parts follow, or if
     *     the frame's kind is {@linkplain #hasKnownKind unknown}
     * @throws LiveFormatException if the payload is malformed
     */
    public @Nullable LiveFrame decode(ByteBuf payload) throws LiveFormatException {
        if (!hasKnownKind(payload)) {
            return null;
        }
        FrameReader.Part part = reader.read(payload);
        PartialReport earlierParts = partialReport;
        if (earlierParts == null && !part.more()) {
            return part.frame();
        }
        if (!(part.frame() instanceof LiveFrame.Report report)) {
            throw new LiveFormatException("unexpected frame of kind " + payload.getUnsignedByte(payload.readerIndex())
                    + " between the parts of a report");
        }
        PartialReport allParts = earlierParts == null ? new PartialReport() : earlierParts;
        allParts.add(report, payload.readableBytes());
        partialReport = part.more() ? allParts : null;
        return part.more() ? null : allParts.toReport(report.height());
    }

    /**
     * Whether this Banyan version knows the frame's kind. Also true for an empty payload, which {@link #decode} must
     * reject.
     */
    static boolean hasKnownKind(ByteBuf payload) {
        return !payload.isReadable() || FrameKinds.isKnown(payload.getUnsignedByte(payload.readerIndex()));
    }

    private static final class PartialReport {
        private final List<LiveMembershipRecord> memberRecords = new ArrayList<>();
        private final List<SubscriberCount> topics = new ArrayList<>();
        private final List<Extent> extents = new ArrayList<>();
        private final List<Departed> departed = new ArrayList<>();
        private long bytes;

        void add(LiveFrame.Report part, int partBytes) throws LiveFormatException {
            bytes += partBytes;
            if (bytes > LiveCodec.SPLIT_FRAME_BYTES_MAX) {
                throw new LiveFormatException("a report has at least " + bytes + " bytes; at most "
                        + LiveCodec.SPLIT_FRAME_BYTES_MAX + " are allowed");
            }
            memberRecords.addAll(part.memberRecords());
            topics.addAll(part.topics());
            extents.addAll(part.extents());
            departed.addAll(part.departed());
        }

        LiveFrame toReport(int height) {
            return new LiveFrame.Report(height, memberRecords, topics, extents, departed);
        }
    }
}
