package dev.banyan.overlay.bulk.transfer;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * What the two ends of a bulk link say to each other besides digest pages and chunks, which travel as payload. Reliable and
 * in order while the link is open; on a new link everything is said anew.
 */
public sealed interface BulkFrame {
    /** Dispatches on the kind; a new kind does not compile until every visitor has an answer to it. */
    <R> R accept(Visitor<R> visitor);

    /** Whether frames of this kind accompany every few chunks, so that the shell should pass them in a {@link TransferCore#batch}. */
    default boolean isFrequent() {
        return this instanceof Have || this instanceof HaveList || this instanceof Grant || this instanceof Pull;
    }

    /**
     * All chunks the sender has verified and all digest pages it holds; the first frame of a link in both directions. Replaces
     * what was said before, so a later one may take chunks back. Both have the size of the file; of a stream, whose end not all know at the
     * same time, they go up to the last one that is there.
     *
     * @param supportsPulls whether the sender understands {@link Status}, {@link Pull}, {@link Decline} and {@link HaveList}
     */
    record HaveMap(Bitmap chunks, Bitmap pages, boolean supportsPulls) implements BulkFrame {
        /** The have-map of a transfer without pulls. */
        public HaveMap(Bitmap chunks, Bitmap pages) {
            this(chunks, pages, false);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.haveMap(this);
        }
    }

    /** The sender has the chunks from {@code first} to {@code last}, both included, and need not be sent them. */
    record Have(int first, int last) implements BulkFrame {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.have(this);
        }
    }

    /**
     * The sender takes the receiver as its upstream of these stripes and of no others: the receiver pushes what the sender lacks of
     * them. To none at all the answer is {@link Stopped}, and unused credit lapses.
     *
     * @param stripes by the plan that the sender follows, which need not be the receiver's
     */
    record Upstream(StripeSet stripes) implements BulkFrame {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.upstream(this);
        }
    }

    /**
     * Answers an {@code Upstream} of no stripes: nothing more comes unless asked for.
     * @param sentBytes payload bytes of all chunks the sender of this frame ever sent on this link
     */
    record Stopped(long sentBytes) implements BulkFrame {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.stopped(this);
        }
    }

    /**
     * The receiver of this frame may send chunks until their payload on this link sums up to this.
     * @param bytes counted from the opening of the link; never decreases
     */
    record Grant(long bytes) implements BulkFrame {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.grant(this);
        }
    }

    /**
     * Asks for chunks out of turn; what the receiver does not have it ignores.
     * @param indexes ascending, not empty
     */
    record Request(List<Integer> indexes) implements BulkFrame {
        public Request {
            indexes = List.copyOf(indexes);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.request(this);
        }
    }

    /**
     * The sender cannot keep the file (its disk failed) and only passes chunks on. From now on its have-maps say what it need
     * not be sent instead of what it can give: everything but what its own receivers lack.
     */
    record PureRelay() implements BulkFrame {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.pureRelay(this);
        }
    }

    /**
     * The stream ends here. Said on each link before the first frame that goes by it, which also is before the last chunk.
     *
     * @param fileBytes length of the whole file
     * @param digest SHA-256 over the digests of all chunks, in 64 hexadecimal digits
     * @param check CRC32C of both, made by the source: it goes to all members, so lines and memory that flip a bit are to be found out
     */
    record End(long fileBytes, String digest, int check) implements BulkFrame {
        /** As the source makes it. */
        public static End of(long fileBytes, String digest) {
            return new End(fileBytes, digest, checkOf(fileBytes, digest));
        }

        private static int checkOf(long fileBytes, String digest) {
            CRC32C check = new CRC32C();
            check.update((fileBytes + " " + digest).getBytes(StandardCharsets.US_ASCII));
            return (int) check.getValue();
        }

        /** Whether it is still as the source made it. */
        public boolean isRight() {
            return check == checkOf(fileBytes, digest);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.end(this);
        }
    }

    /**
     * The sender looks for chunks in an earlier version of the file, or knows of a member behind it that does: it is to get the first pages of digests
     * as soon as they are there, however far their chunks are.
     *
     * @param end number of the first page that it does not want yet; 1 or more. A later frame replaces an earlier one
     */
    record PagesWanted(int end) implements BulkFrame {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.pagesWanted(this);
        }
    }

    /**
     * The sender's load. It replaces the previous status, which initially is {@link #NONE}.
     *
     * @param pulled the stripes that the sender pulls; from the source, all stripes once it has left the plan
     * @param serves whether the receiver may send {@link Pull}
     * @param lagging whether the stripes that the sender pushes on this link have fallen behind; if it pushes none, whether the network delays pulled chunks
     * @param saturated whether the sender's uplink is full
     * @param backlogged whether the sender receives new chunks from the source faster than it can forward them; from the source, whether a relay has done so for long
     * @param lossy whether the receiver should dial {@link ParallelLinks}
     */
    record Status(
            StripeSet pulled, boolean serves, boolean lagging, boolean saturated, boolean backlogged, boolean lossy)
            implements BulkFrame {
        static final Status NONE = new Status(StripeSet.NONE, false, false, false, false, false);

        /** The status of a link without pulls. */
        static Status quiet(boolean lossy) {
            return lossy ? new Status(StripeSet.NONE, false, false, false, false, true) : NONE;
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.status(this);
        }
    }

    /** Requests chunks at low priority and outside the credit. The response to each is the chunk or a {@link Decline}. The indexes ascend. */
    record Pull(List<Integer> indexes) implements BulkFrame {
        public Pull {
            indexes = List.copyOf(indexes);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.pull(this);
        }
    }

    /** Refuses chunks of a {@link Pull}. The indexes ascend. */
    record Decline(List<Integer> indexes) implements BulkFrame {
        public Decline {
            indexes = List.copyOf(indexes);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.decline(this);
        }
    }

    /** A {@link Have} for scattered chunks. The indexes ascend. */
    record HaveList(List<Integer> indexes) implements BulkFrame {
        public HaveList {
            indexes = List.copyOf(indexes);
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.haveList(this);
        }
    }

    /** One method per kind. */
    interface Visitor<R> {
        R haveMap(HaveMap frame);

        R have(Have frame);

        R upstream(Upstream frame);

        R stopped(Stopped frame);

        R grant(Grant frame);

        R request(Request frame);

        R pureRelay(PureRelay frame);

        R end(End frame);

        R pagesWanted(PagesWanted frame);

        R status(Status frame);

        R pull(Pull frame);

        R decline(Decline frame);

        R haveList(HaveList frame);
    }
}
