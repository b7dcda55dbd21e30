package dev.banyan.overlay.engine.bulk.transfer;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A control frame of a bulk link. Chunks and digest pages travel on the same link, but are not represented by this
 * type. Delivery is reliable and ordered while the link is open. A new link starts without state, so both ends send
 * their state again.
 *
 * <p>"Sender" and "receiver" mean those of the frame, not those of the file.
 */
public sealed interface BulkFrame {
    /**
     * Whether frames of this kind are sent every few chunks. Such frames should be passed to the transfer's state
     * machine with {@link TransferCore#batch}.
     */
    default boolean isFrequent() {
        return this instanceof Have || this instanceof HaveList || this instanceof Grant || this instanceof Pull;
    }

    /**
     * The have-map, which lists the sender's verified chunks and its digest pages. Each end sends it when the link
     * opens. A later have-map replaces the earlier state, so it can retract chunks. The bitmaps cover the whole file,
     * except for piped input. For piped input, each bitmap ends with its last set bit, because the members learn the length at
     * different times.
     *
     * @param supportsPulls whether the sender understands {@link Status}, {@link Pull}, {@link Decline} and {@link
     *     HaveList}
     */
    record HaveMap(Bitmap chunks, Bitmap pages, boolean supportsPulls) implements BulkFrame {}

    /** Reports that the sender has the chunks from {@code first} to {@code last} inclusive, or does not need them. */
    record Have(int first, int last) implements BulkFrame {}

    /**
     * Makes the receiver the sender's upstream for exactly these stripes: the receiver pushes every chunk of these
     * stripes that the sender lacks. An empty set also cancels the receiver's unused credit and the sender's
     * outstanding {@link Request}s, and the receiver responds with {@link Stopped}.
     *
     * @param stripes numbered according to the sender's plan, which may differ from the receiver's
     */
    record Upstream(StripeSet stripes) implements BulkFrame {}

    /**
     * Acknowledges an {@link Upstream} frame whose set of stripes is empty. From now on, the sender sends only chunks
     * that are requested, pulled or dealt.
     *
     * @param sentBytes the total chunk payload for which the sender has used credit on this link
     */
    record Stopped(long sentBytes) implements BulkFrame {}

    /**
     * Grants absolute credit: the receiver may send chunks until their total payload on this link reaches {@code
     * bytes}. Chunks that are sent in response to a {@link Pull} do not count.
     *
     * @param bytes counted from the opening of the link. It is never less than in the previous grant, unless an {@link
     *     Upstream} frame with an empty set of stripes has since cancelled the unused credit
     */
    record Grant(long bytes) implements BulkFrame {}

    /**
     * Requests specific chunks, which are sent before pushed ones. The receiver ignores chunks that it does not have.
     *
     * @param indexes ascending, not empty
     */
    record Request(List<Integer> indexes) implements BulkFrame {
        public Request {
            indexes = List.copyOf(indexes);
        }
    }

    /**
     * Announces that the sender cannot store the file, for example after a disk failure, and only relays chunks. The
     * sender wants only the chunks that its downstream peers lack. Each later {@link HaveMap} lists the chunks that the
     * sender does not want, instead of those that it can supply.
     */
    record PureRelay() implements BulkFrame {}

    /**
     * Announces the end of piped input. It is sent on each link before any frame that depends on the exact length, and
     * before a last chunk that is shorter than the others.
     *
     * @param fileBytes length of the whole file
     * @param digest SHA-256 over the digests of all chunks, in 64 hexadecimal digits
     * @param check CRC32C of the other two fields, computed by the source. The frame is relayed to all members, so a
     *     bit flip on a link or in memory must be detected
     */
    record End(long fileBytes, String digest, int check) implements BulkFrame {
        /** Creates the frame at the source, and computes its checksum. */
        public static End of(long fileBytes, String digest) {
            return new End(fileBytes, digest, checksumOf(fileBytes, digest));
        }

        private static int checksumOf(long fileBytes, String digest) {
            CRC32C check = new CRC32C();
            check.update((fileBytes + " " + digest).getBytes(StandardCharsets.US_ASCII));
            return (int) check.getValue();
        }

        /** Whether the checksum matches the other fields. */
        public boolean isIntact() {
            return check == checksumOf(fileBytes, digest);
        }
    }

    /**
     * Requests the file's first {@code end} digest pages as soon as they are available, regardless of when their chunks
     * are sent. The sender, or a member downstream of it, needs the pages to find reusable chunks in a previous
     * version of the file.
     *
     * @param end the number of pages wanted; at least 1. A later frame replaces an earlier one
     */
    record PagesWanted(int end) implements BulkFrame {}

    /**
     * Reports the sender's load. It replaces the previous status, which initially is {@link #NONE}.
     *
     * @param pulled the stripes that the sender obtains with {@link Pull}. The source never pulls, so it sets all stripes
     *     to signal that it has stopped following the plan, and sends each new chunk to any member that can forward it;
     *     see {@link FreshChunks}
     * @param serves whether the receiver may send {@link Pull}
     * @param lagging whether the sender has a persistent backlog of chunks to push on this link. On a link without
     *     pushed stripes, it means instead that pulled chunks are delayed by the network, although the sender is not
     *     {@code saturated}. The source never sets this flag
     * @param saturated whether the sender's upload bandwidth is fully used
     * @param backlogged whether the sender receives new chunks from the source faster than it can forward them. The
     *     source sets this flag once any member that forwards its chunks has reported a persistent backlog
     * @param lossy whether packet loss limits the link's rate, so that the receiver should open additional links to the
     *     sender; see {@link ParallelLinks}
     */
    record Status(
            StripeSet pulled, boolean serves, boolean lagging, boolean saturated, boolean backlogged, boolean lossy)
            implements BulkFrame {
        static final Status NONE = new Status(StripeSet.NONE, false, false, false, false, false);

        /** Returns a status that reports no load, and sets only {@code lossy}. */
        static Status withoutLoad(boolean lossy) {
            return lossy ? new Status(StripeSet.NONE, false, false, false, false, true) : NONE;
        }
    }

    /**
     * Requests chunks at low priority. They consume no credit. The response to each is the chunk or a {@link Decline}.
     * The indexes ascend.
     */
    record Pull(List<Integer> indexes) implements BulkFrame {
        public Pull {
            indexes = List.copyOf(indexes);
        }
    }

    /** Refuses chunks of a {@link Pull}. The indexes ascend. */
    record Decline(List<Integer> indexes) implements BulkFrame {
        public Decline {
            indexes = List.copyOf(indexes);
        }
    }

    /** A {@link Have} for chunks that are not consecutive. The indexes ascend. */
    record HaveList(List<Integer> indexes) implements BulkFrame {
        public HaveList {
            indexes = List.copyOf(indexes);
        }
    }
}
