package dev.banyan.tree.config;

import com.fasterxml.jackson.core.ErrorReportConfiguration;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.io.ContentReference;
import com.fasterxml.jackson.core.io.IOContext;
import com.fasterxml.jackson.core.json.ByteSourceJsonBootstrapper;
import com.fasterxml.jackson.core.util.BufferRecycler;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Reads hand-written text files, such as settings. It accepts UTF-8, UTF-16 and UTF-32, with or without a byte order
 * mark. Other encodings are rejected, because 8-bit encodings cannot be distinguished from each other.
 *
 * <p>A {@link CharConversionException} means that the content is not such text. Its message gives the cause and the
 * remedy, and is worded so that the caller can prefix it with the name of the file.
 */
public final class TextFile {
    /** Matches byte order marks, also in the middle of concatenated files, and the Ctrl-Z that Windows {@code copy} appends. */
    private static final Pattern BOM_OR_CTRL_Z = Pattern.compile("^[\uFEFF\\x1A]+|\\x1A$", Pattern.MULTILINE);

    /** Matches an ASCII line end (CRLF or LF) that was wrongly decoded as UTF-16LE. Real text does not match. */
    private static final Pattern ASCII_LINE_END = Pattern.compile("\\u0A0D|[\\u2020-\\u7E7E][\\u0A20-\\u0A7E]");

    /** A decoder substitutes this character for malformed input. */
    private static final char REPLACEMENT = '\uFFFD';

    private TextFile() {}

    /** Reads a whole file, as {@link #read(InputStream, int)} does. */
    public static String read(Path file, int bytesMax) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, bytesMax);
        }
    }

    /** As {@link #readVerbatim}, but converts all line ends to LF. That includes CR CR LF, which results from converting a file to CRLF twice. */
    public static String read(InputStream in, int bytesMax) throws IOException {
        return readVerbatim(in, bytesMax).replaceAll("\r(\r?\n)?", "\n");
    }

    /**
     * Reads a stream to its end, and leaves it open. Blocking.
     *
     * @param bytesMax longer content is rejected without being read to its end
     * @return the text with its original line ends, and without byte order marks
     */
    public static String readVerbatim(InputStream in, int bytesMax) throws IOException {
        byte[] bytes = in.readNBytes(bytesMax);
        if (in.read() >= 0) {
            throw new CharConversionException("is larger than " + bytesMax + " bytes");
        }
        String text = decodeLeniently(bytes);
        int malformed = text.indexOf(REPLACEMENT);
        if (malformed >= 0) {
            long line = text.substring(0, malformed + 1).lines().count();
            throw new CharConversionException("line " + line + " is not valid " + detectCharset(bytes)
                    + "; save the file as UTF-8 ('CSV UTF-8' in a spreadsheet), or convert it, for example"
                    + " with iconv -f WINDOWS-1252 -t UTF-8");
        }
        return text;
    }

    /**
     * Decodes text, replacing malformed bytes instead of rejecting them. Archives and mixed encodings are still
     * rejected. Other classes should use this only for PEM files, whose data is ASCII but whose comments may have any
     * encoding.
     */
    public static String decodeLeniently(byte[] bytes) throws IOException {
        Charset charset = detectCharset(bytes);
        String text = new String(bytes, charset);
        if (text.startsWith("PK\3\4")) {
            throw new CharConversionException(
                    "is an office document or an archive, not a text file; save it as plain text or CSV");
        }
        // Detect mixed encodings. UTF-16 text appended to a UTF-8 file yields NUL characters. UTF-8 text appended to a
        // UTF-16 file yields valid but meaningless characters, which absorb its line feeds.
        if (text.indexOf(0) >= 0
                || (bytes.length > 0 && bytes[bytes.length - 1] == '\n' && !text.endsWith("\n"))
                || (charset.equals(StandardCharsets.UTF_16LE)
                        && ASCII_LINE_END.matcher(text).find())) {
            throw new CharConversionException("mixes encodings or is not text; save it as UTF-8");
        }
        return BOM_OR_CTRL_Z.matcher(text).replaceAll("");
    }

    /** Returns the Unicode encoding that the first four bytes indicate, as Jackson determines it for JSON. */
    public static Charset detectCharset(byte[] bytes) throws IOException {
        // Pad to four bytes, because an empty file from PowerShell has only a two-byte byte order mark.
        byte[] head = {' ', ' ', ' ', ' '};
        System.arraycopy(bytes, 0, head, 0, Math.min(bytes.length, head.length));
        try (IOContext context = new IOContext(
                StreamReadConstraints.defaults(),
                StreamWriteConstraints.defaults(),
                ErrorReportConfiguration.defaults(),
                new BufferRecycler(),
                ContentReference.unknown(),
                false)) {
            return Charset.forName(new ByteSourceJsonBootstrapper(context, head, 0, head.length)
                    .detectEncoding()
                    .getJavaName());
        }
    }
}
