package dev.banyan.overlay.group.survey;

import dev.banyan.overlay.OverlayEvent;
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
                    in.readUTF(), in.readBoolean(), Duration.ofNanos(in.readLong()), in.readLong(), in.readLong()));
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
        Optional<SurveyMail.Change> last =
                PlacementMessages.toMessage(lastChange).last();
        return toBytes(out -> {
            out.writeBoolean(last.isPresent());
            if (last.isPresent()) {
                write(out, last.get());
            }
        });
    }

    public static Optional<OverlayEvent> decodeLastChange(byte[] bytes) throws IOException {
        DataInput in = input(bytes);
        return PlacementMessages.toEvent(
                new SurveyMail.Explained(in.readBoolean() ? Optional.of(readChange(in)) : Optional.empty()));
    }

    private static void write(DataOutput out, SurveyMail.Change change) throws IOException {
        out.writeLong(change.atMillis());
        out.writeBoolean(change.lost());
        write(out, change.from());
        write(out, change.to());
        out.writeUTF(change.cause());
        out.writeBoolean(change.repair());
        out.writeUTF(change.detail());
        out.writeLong(change.rttNanos());
        out.writeLong(change.delayNanos());
        out.writeLong(change.detachedNanos());
        out.writeBoolean(change.reason().isPresent());
        if (change.reason().isPresent()) {
            write(out, change.reason().get());
        }
    }

    private static SurveyMail.Change readChange(DataInput in) throws IOException {
        return new SurveyMail.Change(
                in.readLong(),
                in.readBoolean(),
                readOptionalText(in),
                readOptionalText(in),
                in.readUTF(),
                in.readBoolean(),
                in.readUTF(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readBoolean() ? Optional.of(readReason(in)) : Optional.empty());
    }

    private static void write(DataOutput out, SurveyMail.Reason reason) throws IOException {
        out.writeUTF(reason.basis());
        write(out, reason.other());
        out.writeLong(reason.costNanos());
        out.writeShort(reason.turnedDown().size());
        for (SurveyMail.Option option : reason.turnedDown()) {
            out.writeUTF(option.member());
            out.writeUTF(option.verdict());
            out.writeLong(option.rttNanos());
            out.writeLong(option.delayNanos());
            out.writeLong(option.costNanos());
        }
    }

    private static SurveyMail.Reason readReason(DataInput in) throws IOException {
        String basis = in.readUTF();
        Optional<String> other = readOptionalText(in);
        long costNanos = in.readLong();
        List<SurveyMail.Option> turnedDown = new ArrayList<>();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            turnedDown.add(
                    new SurveyMail.Option(in.readUTF(), in.readUTF(), in.readLong(), in.readLong(), in.readLong()));
        }
        return new SurveyMail.Reason(basis, other, costNanos, turnedDown);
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
