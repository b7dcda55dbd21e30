package dev.banyan.overlay.deploy.records;

import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.ImageCatalog;
import dev.banyan.overlay.deploy.core.PushedImage;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * The body of one durable record: some of the container images that the record's author has pushed.
 *
 * <p>The body ends with one bit for each image, which is set if the image can expire. Release 0.3.0 neither
 * reads nor writes these bits. It accepts no {@code keep} above {@link ImageCatalog#KEEP_MAX}, so {@link ImageCatalog#KEEP_ALL} is written as
 * that maximum with a clear bit.
 *
 * @param removed the {@link PushedImage#id}s of other authors' images that this author has removed
 */
record ImagePage(List<PushedImage> images, List<Long> removed) {

    private static final String FORMAT = "banyan-images 1";

    /** The maximum size of the body. Leaves room in the record for the signature and its certificates. */
    private static final int BYTES_MAX = 11 * 1024;

    /** The end of the year 9999. */
    private static final long MILLIS_MAX = 253_402_300_799_000L;

    /**
     * The values of {@code keep} that mean "keep all" in a body from release 0.3.0, which lacks the bits: that
     * release's default, and the maximum that later releases write for "keep all".
     */
    private static final Set<Integer> LEGACY_KEEP_ALL_VALUES = Set.of(10, ImageCatalog.KEEP_MAX);

    private static final HexFormat HEX = HexFormat.of();

    ImagePage plus(ImagePage other) {
        return new ImagePage(
                Stream.concat(images.stream(), other.images.stream()).toList(),
                Stream.concat(removed.stream(), other.removed.stream()).toList());
    }

    boolean fitsInRecord() {
        return encode().length <= BYTES_MAX;
    }

    byte[] encode() {
        BitSet expiring = new BitSet();
        for (int i = 0; i < images.size(); i++) {
            expiring.set(i, images.get(i).keep() != ImageCatalog.KEEP_ALL);
        }
        return new FieldWriter()
                .text(FORMAT)
                .list(images, ImagePage::writeImage)
                .list(removed, FieldWriter::number)
                .bytes(expiring.toByteArray())
                .toBytes();
    }

    private static void writeImage(FieldWriter out, PushedImage image) {
        out.number(image.push().id())
                .number(image.push().millis())
                .text(image.selector())
                .text(image.repository())
                .text(image.tag())
                .bytes(HEX.parseHex(image.digest().substring(Sha256.PREFIX.length())))
                .bytes(HEX.parseHex(image.content().manifest()))
                .bytes(HEX.parseHex(image.content().digest()))
                .number(image.content().streamBytes())
                .flag(image.pinned())
                .number(Math.min(image.keep(), ImageCatalog.KEEP_MAX));
    }

    /** Throws {@link IllegalArgumentException} if the body is malformed or has a later format. */
    static ImagePage decode(String author, byte[] body) {
        FieldReader in = new FieldReader(body);
        if (!in.text().equals(FORMAT)) {
            throw new IllegalArgumentException("its format is not '" + FORMAT + "'; upgrade this node");
        }
        List<PushedImage> images = new ArrayList<>(in.list(BYTES_MAX, one -> readImage(author, one)));
        List<Long> removed = in.list(BYTES_MAX, FieldReader::number);
        IntPredicate expires = in.hasMore()
                ? BitSet.valueOf(in.bytes())::get
                : i -> !LEGACY_KEEP_ALL_VALUES.contains(images.get(i).keep());
        for (int i = 0; i < images.size(); i++) {
            if (!expires.test(i)) {
                images.set(i, images.get(i).withKeepAll());
            }
        }
        return new ImagePage(List.copyOf(images), removed);
    }

    private static PushedImage readImage(String author, FieldReader in) {
        return new PushedImage(
                new PushedImage.Push(in.number(), author, readPositive(in, MILLIS_MAX), LedgerCodec.readSelector(in)),
                in.text(),
                in.text(),
                Sha256.PREFIX + readDigest(in),
                new Content(readDigest(in), readDigest(in), readPositive(in, Long.MAX_VALUE), false, "", List.of()),
                in.flag(),
                (int) readPositive(in, ImageCatalog.KEEP_MAX));
    }

    private static String readDigest(FieldReader in) {
        String digits = HEX.formatHex(in.bytes());
        DirectoryHeader.requireDigest(digits);
        return digits;
    }

    private static long readPositive(FieldReader in, long max) {
        long number = in.number();
        if (number < 1 || number > max) {
            throw new IllegalArgumentException(number + " is not between 1 and " + max);
        }
        return number;
    }
}
