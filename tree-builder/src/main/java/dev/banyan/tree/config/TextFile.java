package dev.banyan.tree.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Texts that people have saved: in UTF-8, or in UTF-16 as some programs of Windows do, with or without a byte order mark. Others are
 * refused, because nothing tells one 8-bit code from another.
 *
 * @param text without its byte order mark
 * @param charset in which it was saved
 */
public record TextFile(String text, Charset charset) {
    private static final char MARK = '\uFEFF';
    /** What a decoder puts in place of bytes that are no character. */
    private static final char UNDECODED = '\uFFFD';

    /**
     * Reads a whole file. Blocking.
     *
     * @param bytesMax of a larger one nothing is read to the end
     * @throws IOException if the file cannot be read, is larger or no text; the reason names the line and what to do
     */
    public static TextFile read(Path file, int bytesMax) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, bytesMax);
        }
    }

    /** As {@link #read(Path, int)}, from a stream, which stays open. */
    public static TextFile read(InputStream in, int bytesMax) throws IOException {
        byte[] bytes = in.readNBytes(bytesMax);
        if (in.read() >= 0) {
            throw new IOException("is larger than " + bytesMax + " bytes");
        }
        if (bytes.length > 3 && bytes[0] == 'P' && bytes[1] == 'K' && bytes[2] < ' ') {
            throw new IOException("is an office document or an archive, not a text file; save it as plain text or CSV");
        }
        Charset charset = charset(bytes);
        String text = new String(bytes, charset);
        int undecoded = text.indexOf(UNDECODED);
        if (undecoded >= 0) {
            long line = text.substring(0, undecoded + 1).lines().count();
            throw new IOException("line " + line + " is not valid " + charset
                    + "; save the file as UTF-8 ('CSV UTF-8' in a spreadsheet), or convert it, for example"
                    + " with iconv -f WINDOWS-1252 -t UTF-8");
        }
        boolean marked = !text.isEmpty() && text.charAt(0) == MARK;
        return new TextFile(marked ? text.substring(1) : text, charset);
    }

    /** By its mark, or by the empty half of the first character. */
    private static Charset charset(byte[] bytes) {
        if (bytes.length >= 2 && bytes.length % 2 == 0) {
            int first = ((bytes[0] & 0xFF) << 8) | (bytes[1] & 0xFF);
            if (first == 0xFEFF || (first > 0 && first < 0x80)) {
                return StandardCharsets.UTF_16BE;
            }
            if (first == 0xFFFE || (first > 0 && (first & 0xFF) == 0)) {
                return StandardCharsets.UTF_16LE;
            }
        }
        return StandardCharsets.UTF_8;
    }
}
