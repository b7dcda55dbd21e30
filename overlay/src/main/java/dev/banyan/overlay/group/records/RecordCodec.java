package dev.banyan.overlay.group.records;

import dev.banyan.overlay.base.digest.Checksum;
import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordId;
import dev.banyan.overlay.group.records.core.RecordMessage;
import dev.banyan.overlay.group.records.core.RecordStamp;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Encodes durable records and their replication messages. Decoders throw {@link IllegalArgumentException} for malformed input. */
public final class RecordCodec {
    private static final String FILE_FORMAT = "banyan-record 1";
    private static final String SUMMARY = "summary";
    private static final String OFFER = "offer";
    private static final String ANSWER = "answer";
    private static final String DELIVERY = "delivery";

    private RecordCodec() {}

    public static byte[] encode(RecordMessage message) {
        FieldWriter out = new FieldWriter();
        switch (message) {
            case RecordMessage.Summary summary -> out.text(SUMMARY).text(summary.digest());
            case RecordMessage.Offer offer ->
                out.text(OFFER).list(offer.stamps(), RecordCodec::write).flag(offer.last());
            case RecordMessage.Answer answer ->
                out.text(ANSWER).list(answer.verdicts(), (fields, verdict) -> fields.text(verdict.name()));
            case RecordMessage.Delivery delivery -> write(out.text(DELIVERY), delivery.record());
        }
        return out.toBytes();
    }

    /** Returns the message; empty if its kind is unknown, as when a later Banyan version has sent it. */
    public static Optional<RecordMessage> decode(byte[] payload) {
        FieldReader in = new FieldReader(payload);
        return Optional.ofNullable(
                switch (in.text()) {
                    case SUMMARY -> new RecordMessage.Summary(in.text());
                    case OFFER ->
                        new RecordMessage.Offer(in.list(RecordMessage.OFFER_MAX, RecordCodec::readStamp), in.flag());
                    case ANSWER ->
                        new RecordMessage.Answer(in.list(
                                RecordMessage.OFFER_MAX, fields -> RecordMessage.Verdict.valueOf(fields.text())));
                    case DELIVERY -> new RecordMessage.Delivery(readRecord(in));
                    default -> null;
                });
    }

    /**
     * Returns the text of a record's file, in three lines: the format, the digest, and the Base64 encoding of the
     * record and its checksum. The checksum is needed because the digest omits the record's proof (its signature).
     */
    public static String toText(DurableRecord record) {
        return FILE_FORMAT + "\n" + record.stamp().digest() + "\n"
                + Base64.getEncoder()
                        .encodeToString(
                                Checksum.append(write(new FieldWriter(), record).toBytes())) + "\n";
    }

    /** Parses the result of {@link #toText}, with any line endings. Does not verify the signature. */
    public static DurableRecord fromText(String text) {
        List<String> lines =
                text.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
        if (lines.size() < 3 || !lines.get(0).equals(FILE_FORMAT)) {
            throw new IllegalArgumentException("it does not start with '" + FILE_FORMAT + "', or is truncated");
        }
        DurableRecord record =
                decodeChecksummed(Base64.getDecoder().decode(String.join("", lines.subList(2, lines.size()))));
        if (!record.stamp().digest().equals(lines.get(1))) {
            throw new IllegalArgumentException("its content does not match its digest");
        }
        return record;
    }

    private static DurableRecord decodeChecksummed(byte[] bytes) {
        try {
            FieldReader in = new FieldReader(Checksum.verifyAndStrip(bytes));
            DurableRecord record = readRecord(in);
            // Leftover bytes mean that the checksum was not recognised. Reject the record: a lost Base64 digit causes
            // that, and also garbles the proof.
            if (in.hasMore()) {
                throw new IllegalArgumentException("its checksum is unreadable");
            }
            return record;
        } catch (Checksum.MismatchException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static void write(FieldWriter out, RecordStamp stamp) {
        out.text(stamp.id().author())
                .text(stamp.id().key())
                .number(stamp.sequence())
                .text(stamp.digest());
    }

    private static RecordStamp readStamp(FieldReader in) {
        return new RecordStamp(new RecordId(in.text(), in.text()), in.number(), in.text());
    }

    private static FieldWriter write(FieldWriter out, DurableRecord record) {
        return out.text(record.id().author())
                .text(record.id().key())
                .number(record.stamp().sequence())
                .bytes(record.body())
                .bytes(record.proof());
    }

    private static DurableRecord readRecord(FieldReader in) {
        return new DurableRecord(new RecordId(in.text(), in.text()), in.number(), in.bytes(), in.bytes());
    }
}
