package dev.banyan.overlay.engine.bulk.patch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ZipPatchTest {
    @TempDir
    Path directory;

    private static byte[] zip(byte[] large, long millis, boolean statesSize) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (byte[] content : List.of(new byte[1000], large, new byte[2000])) {
                ZipEntry entry = new ZipEntry(Arrays.equals(content, large) ? "large" : "small-" + content.length);
                entry.setTime(millis);
                if (statesSize) {
                    CRC32 crc = new CRC32();
                    crc.update(content);
                    entry.setCrc(crc.getValue());
                    entry.setSize(content.length);
                    entry.setCompressedSize(
                            Contents.deflate(content, Deflater.DEFAULT_COMPRESSION, Deflater.DEFAULT_STRATEGY, true)
                                    .length);
                }
                zip.putNextEntry(entry);
                zip.write(content);
            }
        }
        return bytes.toByteArray();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLineAddedToALargeEntryCostsLittle(boolean statesSize) throws IOException {
        byte[] text = new Random(1)
                .ints(150_000, 0, 50_000)
                .mapToObj(number -> "row " + number + "\n")
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.US_ASCII);
        byte[] base = zip(text, 1_700_000_000_000L, statesSize);
        byte[] target = zip(
                Contents.concat("new row\n".getBytes(StandardCharsets.US_ASCII), text), 1_800_000_000_000L, statesSize);

        assertThat(new CheckedCodec(directory).roundTrip(base, target).length).isLessThan(target.length / 10);
    }
}
