package dev.banyan.overlay.files.patch;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Random;
import java.util.zip.GZIPOutputStream;

/** Successive builds of an application. No chunk of one occurs in another, as if each of many entries had a new timestamp. */
public final class Builds {
    private Builds() {}

    /** Incompressible, like a jar. */
    public static byte[] jar(int build, int bytes) {
        byte[] content = new byte[bytes + build];
        new Random(bytes).nextBytes(content);
        for (int at = 0; at < bytes; at += 4000) {
            content[at] = (byte) build;
        }
        return content;
    }

    /** A gzip stream with Huffman-coded blocks, of about 7/8 of that size. */
    public static byte[] layer(int build, int bytes) throws IOException {
        byte[] content = jar(build, bytes);
        for (int at = 0; at < content.length; at++) {
            content[at] &= 0x7f;
        }
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(content);
        }
        return packed.toByteArray();
    }
}
