package dev.banyan.overlay.group.survey;

import dev.banyan.overlay.OverlayEvent;
import dev.banyan.overlay.PlaceReason;
import dev.banyan.overlay.TreeSurvey;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * Encodes and decodes the responses to survey queries along the tree, in the format of {@link DataOutput}. Decoders ignore trailing bytes, so a
 * later version can append fields. They throw an {@link IOException} for malformed input. Jackson is not used because
 * all members respond simultaneously, and Jackson's first use for a type costs each JVM more than the rest of the
 * survey.
 */
public final class SurveyCodec {
    /** The detail of an {@code Orphaned} event is truncated to this length. */
    private static final int DETAIL_CHARS_MAX = 500;

    private interface Content {
        void writeTo(DataOutput out) throws IOException;
    }

    private SurveyCodec() {}

    /** Encodes a member's position in the tree without its name, which the response carries anyway. */
    public static byte[] encode(TreeSurvey.Member position) {
        return toBytes(out -> {
            write(out, position.parent());
            out.writeBoolean(position.attached());
            out.writeDouble(position.coordinateErrorP50().orElse(Double.NaN));
            out.writeInt(position.fanOut());
            out.writeShort(position.neighbours().size());
            for (TreeSurvey.Neighbour neighbour : position.neighbours()) {
                out.writeUTF(neighbour.name());
                out.writeBoolean(neighbour.child());
                out.writeLong(neighbour.rtt().toNanos());
                out.writeLong(neighbour.bytesSent());
                out.writeLong(neighbour.bytesReceived());
            }
        });
    }

    /** Decodes the position of the named member. */
    public static TreeSurvey.Member decodePosition(String member, byte[] bytes) throws IOException {
        DataInput in = input(bytes);
        Optional<String> parent = readOptionalText(in);
        boolean attached = in.readBoolean();
        double error = in.readDouble();
        int fanOut = in.readInt();
        List<TreeSurvey.Neighbour> neighbours = new ArrayList<>();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            neighbours.add(new TreeSurvey.Neighbour(
                    in.readUTF(), in.readBoolean(), readDuration(in), in.readLong(), in.readLong()));
        }
        return new TreeSurvey.Member(
                member,
                parent,
                attached,
                Double.isFinite(error) ? OptionalDouble.of(error) : OptionalDouble.empty(),
                fanOut,
                neighbours);
    }

    /** Encodes a number of members. */
    public static byte[] encode(int memberCount) {
        return toBytes(out -> out.writeInt(memberCount));
    }

    public static int decodeMemberCount(byte[] bytes) throws IOException {
        return input(bytes).readInt();
    }

    /** Encodes the last change of a member's position in the tree; see {@link LastPlacement#event}. */
    public static byte[] encode(Optional<OverlayEvent> lastChange) {
        return toBytes(out -> {
            switch (lastChange.orElse(null)) {
                case OverlayEvent.ParentChanged changed -> write(out, changed, Optional.empty());
                case OverlayEvent.Orphaned lost -> {
                    OverlayEvent.ParentChanged toNoParent = new OverlayEvent.ParentChanged(
                            lost.at(),
                            Optional.of(lost.lostParent()),
                            Optional.empty(),
                            lost.cause(),
                            true,
                            Duration.ZERO,
                            Duration.ZERO,
                            Duration.ZERO,
                            Optional.empty());
                    write(
                            out,
                            toNoParent,
                            Optional.of(lost.detail()
                                    .substring(
                                            0,
                                            Math.min(
                                                    DETAIL_CHARS_MAX,
                                                    lost.detail().length()))));
                }
                case null, default -> out.writeBoolean(false);
            }
        });
    }

    /** @param lossDetail present if the parent was lost */
    private static void write(DataOutput out, OverlayEvent.ParentChanged change, Optional<String> lossDetail)
            throws IOException {
        out.writeBoolean(true);
        out.writeLong(change.at().toEpochMilli());
        out.writeBoolean(lossDetail.isPresent());
        write(out, change.from());
        write(out, change.to());
        out.writeUTF(change.cause());
        out.writeBoolean(change.repair());
        out.writeUTF(lossDetail.orElse(""));
        out.writeLong(change.rtt().toNanos());
        out.writeLong(change.delayToRoot().toNanos());
        out.writeLong(change.detached().toNanos());
        out.writeBoolean(change.reason().isPresent());
        if (change.reason().isPresent()) {
            write(out, change.reason().get());
        }
    }

    public static Optional<OverlayEvent> decodeLastChange(byte[] bytes) throws IOException {
        DataInput in = input(bytes);
        if (!in.readBoolean()) {
            return Optional.empty();
        }
        Instant at = Instant.ofEpochMilli(in.readLong());
        boolean lost = in.readBoolean();
        Optional<String> from = readOptionalText(in);
        Optional<String> to = readOptionalText(in);
        String cause = in.readUTF();
        boolean repair = in.readBoolean();
        String detail = in.readUTF();
        OverlayEvent changed = new OverlayEvent.ParentChanged(
                at,
                from,
                to,
                cause,
                repair,
                readDuration(in),
                readDuration(in),
                readDuration(in),
                in.readBoolean() ? Optional.of(readReason(in)) : Optional.empty());
        return Optional.of(lost ? new OverlayEvent.Orphaned(at, from.orElse(""), cause, detail) : changed);
    }

    private static void write(DataOutput out, PlaceReason reason) throws IOException {
        out.writeUTF(reason.basis());
        write(out, reason.other());
        out.writeLong(reason.cost().toNanos());
        out.writeShort(reason.turnedDown().size());
        for (PlaceReason.Option option : reason.turnedDown()) {
            out.writeUTF(option.member());
            out.writeUTF(option.verdict());
            out.writeLong(option.rtt().toNanos());
            out.writeLong(option.delayToRoot().toNanos());
            out.writeLong(option.cost().toNanos());
        }
    }

    private static PlaceReason readReason(DataInput in) throws IOException {
        String basis = in.readUTF();
        Optional<String> other = readOptionalText(in);
        Duration cost = readDuration(in);
        List<PlaceReason.Option> turnedDown = new ArrayList<>();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            turnedDown.add(new PlaceReason.Option(
                    in.readUTF(), in.readUTF(), readDuration(in), readDuration(in), readDuration(in)));
        }
        return new PlaceReason(basis, other, cost, turnedDown);
    }

    private static Duration readDuration(DataInput in) throws IOException {
        return Duration.ofNanos(in.readLong());
    }

    private static void write(DataOutput out, Optional<String> text) throws IOException {
        out.writeBoolean(text.isPresent());
        if (text.isPresent()) {
            out.writeUTF(text.get());
        }
    }

    private static Optional<String> readOptionalText(DataInput in) throws IOException {
        return in.readBoolean() ? Optional.of(in.readUTF()) : Optional.empty();
    }

    private static DataInput input(byte[] bytes) {
        return new DataInputStream(new ByteArrayInputStream(bytes));
    }

    private static byte[] toBytes(Content content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            content.writeTo(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
