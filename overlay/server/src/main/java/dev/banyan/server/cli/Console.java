package dev.banyan.server.cli;

import dev.banyan.overlay.base.platform.Encodings;
import dev.banyan.overlay.base.platform.Permissions;
import dev.banyan.overlay.base.platform.UnixAttributes;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Table;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Help.Ansi;

/**
 * The stdout and stderr of a command, and the properties of their terminal. Results go to stdout, everything else to
 * stderr. Thread-safe; lines are never interleaved.
 */
public final class Console {
    /** The width to assume if the terminal's is unknown. */
    public static final int DEFAULT_COLUMNS = 80;

    private static final int COLUMNS_MIN = 40;
    /** Masks and values of the file type in the mode of stat(2). */
    private static final int FILE_TYPE_MASK = 0170000;

    private static final int FILE_TYPE_PIPE = 0010000;
    private static final int FILE_TYPE_SOCKET = 0140000;
    private static final Path STDOUT = Path.of("/dev/stdout");

    private final PrintStream out;
    private final PrintStream err;
    private final TerminalFeatures features;
    private final Map<String, String> environment;
    /** The path of stdout; empty if this console does not write to the stdout of the process. */
    private final Optional<Path> outPath;

    private final LongSupplier unreadBytes;
    private volatile boolean progressShown;

    /**
     * The properties of the terminal.
     *
     * @param outTerminal whether stdout is a terminal
     * @param errTerminal whether stderr is a terminal
     * @param columns the width of the terminal, at least 40
     * @param colour whether colours are allowed on a terminal
     * @param charset the encoding of both streams
     */
    public record TerminalFeatures(
            boolean outTerminal, boolean errTerminal, int columns, boolean colour, Charset charset) {
        /** Reads system properties set by the launcher, because Java cannot detect which stream is a terminal. */
        public static TerminalFeatures of(Properties properties, Map<String, String> environment) {
            boolean colour = environment.getOrDefault("NO_COLOR", "").isEmpty()
                    && !"dumb".equals(environment.getOrDefault("TERM", ""));
            return new TerminalFeatures(
                    "true".equals(properties.getProperty("banyan.terminal.stdout")),
                    "true".equals(properties.getProperty("banyan.terminal.stderr")),
                    columns(properties.getProperty("banyan.terminal.columns", "")),
                    colour,
                    Encodings.ofOutput(properties));
        }

        private static int columns(String text) {
            return text.matches("[1-9][0-9]{0,3}") ? Math.max(COLUMNS_MIN, Integer.parseInt(text)) : DEFAULT_COLUMNS;
        }
    }

    public Console(OutputStream out, OutputStream err, TerminalFeatures features) {
        this(out, err, features, Map.of());
    }

    /** @param environment the environment variables, some of which select a remote node */
    public Console(OutputStream out, OutputStream err, TerminalFeatures features, Map<String, String> environment) {
        this(out, err, features, environment, Optional.empty(), () -> 0);
    }

    private Console(
            OutputStream out,
            OutputStream err,
            TerminalFeatures features,
            Map<String, String> environment,
            Optional<Path> outPath,
            LongSupplier unreadBytes) {
        this.environment = environment;
        this.unreadBytes = unreadBytes;
        this.out = new PrintStream(out, true, features.charset());
        this.err = new PrintStream(err, true, features.charset());
        this.features = features;
        this.outPath = outPath;
    }

    /** A console that discards all output. */
    public static Console silent() {
        return new Console(
                OutputStream.nullOutputStream(),
                OutputStream.nullOutputStream(),
                new TerminalFeatures(false, false, DEFAULT_COLUMNS, false, StandardCharsets.UTF_8));
    }

    public static Console ofProcess() {
        FileInputStream stdout = new FileInputStream(FileDescriptor.out);
        return new Console(
                new FileOutputStream(FileDescriptor.out),
                new FileOutputStream(FileDescriptor.err),
                TerminalFeatures.of(System.getProperties(), System.getenv()),
                System.getenv(),
                Optional.of(STDOUT),
                () -> unreadBytes(stdout));
    }

    public Map<String, String> environment() {
        return environment;
    }

    private static int stdoutType() {
        try {
            return UnixAttributes.mode(STDOUT) & FILE_TYPE_MASK;
        } catch (IOException unknown) {
            return 0;
        }
    }

    /** Linux reports the number of unread bytes in a pipe even at its writing end. */
    private static long unreadBytes(FileInputStream stdout) {
        try {
            return stdoutType() == FILE_TYPE_PIPE ? stdout.available() : 0;
        } catch (IOException unknown) {
            return 0;
        }
    }

    /** Returns the number of bytes that the reader of stdout has not read; 0 unless stdout is a pipe and the system reports this number. */
    public long unreadBytes() {
        return unreadBytes.getAsLong();
    }

    public boolean outIsTerminal() {
        return features.outTerminal();
    }

    public boolean errIsTerminal() {
        return features.errTerminal();
    }

    /** Returns the width of the terminal at startup, or {@link #DEFAULT_COLUMNS} if it is unknown. */
    public int columns() {
        return features.columns();
    }

    /** Returns the maximum length of a result line, which is unlimited unless stdout is a terminal. */
    public int resultColumns() {
        return features.outTerminal() ? features.columns() : Integer.MAX_VALUE;
    }

    /** Returns whether results may be coloured: stdout is a terminal, and neither NO_COLOR nor TERM forbids it. */
    public boolean colour() {
        return features.colour() && features.outTerminal();
    }

    /** Returns whether the charset has box-drawing characters. */
    public boolean canDrawBoxes() {
        return features.charset().newEncoder().canEncode('└');
    }

    /**
     * Applies a style if {@link #colour} allows it.
     *
     * @param style a picocli style, such as {@code fg(red)}, {@code bold} or {@code faint}
     */
    public String styled(String style, String text) {
        if (!colour()) {
            return text;
        }
        Ansi.IStyle[] styles = Ansi.Style.parse(style);
        return Ansi.Style.on(styles) + text + Ansi.Style.off(styles);
    }

    /** Writes one line of the result to stdout, made {@linkplain Format#printable printable}, because it may quote other members. */
    public void print(String line) {
        writeLine(out, Format.printable(line), features.outTerminal());
    }

    /** As {@link #print(String)}, and {@link #styled}. */
    public void printStyled(String style, String line) {
        writeLine(out, styled(style, Format.printable(line)), features.outTerminal());
    }

    /** Writes a text of any number of lines, and a line end. Only a terminal gets its control characters escaped. */
    public void printExact(String text) {
        if (features.outTerminal()) {
            Stream.of(text.split("\r?\n", -1)).forEach(this::print);
        } else {
            writeLine(out, text, false);
        }
    }

    /**
     * Makes stdout private to its owner if it is a file, because shells usually create world-readable files. Call this before creating or printing a secret.
     *
     * @throws CommandFailedException if other users can still access the file
     */
    public void makeOutPrivate() {
        Path file = outPath.filter(Files::isRegularFile).orElse(null);
        try {
            if (file != null && isAccessibleToOthers(file)) {
                Permissions.set(file, Permissions.PRIVATE_FILE);
                if (isAccessibleToOthers(file)) {
                    throw new IOException("the file system ignores modes");
                }
            }
        } catch (IOException e) {
            throw new CommandFailedException(
                    "the output is secret, but goes to a file that other users can read and that this command cannot restrict;"
                            + " run 'umask 077' before you create the file, or pipe the output through 'cat' to accept its mode",
                    e);
        }
    }

    private static boolean isAccessibleToOthers(Path file) throws IOException {
        return Permissions.arePosix(file) && !Permissions.of(file).endsWith("------");
    }

    /** Returns whether writing to stdout has failed, for example because the disk is full or the pipe is closed. */
    public boolean outFailed() {
        return out.checkError();
    }

    /**
     * Returns whether the reader has closed the pipe, as {@code head} does. Any failed write to a pipe or socket
     * counts: it has no other cause, and the error text depends on the locale, so it cannot be matched.
     */
    public boolean readerHasGone() {
        return outFailed()
                && outPath.isPresent()
                && (stdoutType() == FILE_TYPE_PIPE || stdoutType() == FILE_TYPE_SOCKET);
    }

    /** Writes a table to stdout, fitted to the terminal. */
    public void print(Table<?> table) {
        table.lines(resultColumns()).forEach(this::print);
    }

    /** Writes a result to stdout: as JSON, or else as the given lines of text. */
    public void printResult(boolean json, Object result, Supplier<List<String>> text) {
        if (json) {
            printJson(result);
        } else {
            text.get().forEach(this::print);
        }
    }

    /** Writes the result to stdout as one line of JSON. */
    public void printJson(Object result) {
        print(printableJson(Json.line(result)));
    }

    /** Returns the JSON, with non-ASCII characters escaped unless the output is UTF-8. */
    public String printableJson(String json) {
        return features.charset().equals(StandardCharsets.UTF_8) ? json : asciiOnly(json);
    }

    /** Escapes all but ASCII: parsers expect UTF-8, and another encoding could turn characters into question marks. */
    private static String asciiOnly(String json) {
        StringBuilder ascii = new StringBuilder();
        json.chars()
                .forEach(c -> ascii.append(
                        c < 0x80
                                ? Character.toString(c)
                                : "\\u" + HexFormat.of().toHexDigits((char) c)));
        return ascii.toString();
    }

    /** Writes one line that is not part of the result to stderr, made {@linkplain Format#printable printable}. */
    public void note(String line) {
        writeLine(err, Format.printable(line), features.errTerminal());
    }

    /** Writes an error, a warning or a hint to stderr, after the program's name. */
    public void notice(String message) {
        note("banyan: " + message);
    }

    /**
     * Shows a progress bar if stderr is a terminal. Other output appears above it. Only one bar may be open at a time.
     *
     * @param task a short label
     */
    public Progress progress(String task, long totalBytes) {
        return progress(task, totalBytes, Format::bytes);
    }

    /** Like {@link #progress(String, long)}, for seconds of simulated time. */
    public Progress virtualTimeProgress(String task, long totalSeconds) {
        return progress(task, totalSeconds, seconds -> seconds + " virtual s");
    }

    /** Like {@link #progress(String, long)}, for a number of runs. */
    public Progress runCountProgress(String task, long totalRuns) {
        return progress(task, totalRuns, runs -> Format.count(runs, "run", "runs"));
    }

    /**
     * Like {@link #progress(String, long)}, but without a terminal it prints a line every 10 %. A new {@linkplain
     * Progress#setRemark remark} prints nothing itself, but appears in the lines that later updates print.
     *
     * @param rateSuffix the text after the rate in the printed lines; may be empty
     */
    public Progress progressOrLog(String task, long totalBytes, String rateSuffix) {
        return features.errTerminal()
                ? progress(task, totalBytes)
                : new ProgressLog(this, task, totalBytes, rateSuffix);
    }

    private Progress progress(String task, long total, LongFunction<String> formatAmount) {
        if (!features.errTerminal()) {
            return _ -> {};
        }
        progressShown = true;
        return new ProgressLine(
                err, features.columns(), task, total, new ProgressText(formatAmount), () -> progressShown = false);
    }

    /** Erases the progress bar and writes a line. The bar reappears with its next update. A single write prevents interleaving. */
    private void writeLine(PrintStream stream, String line, boolean isTerminal) {
        String prefix = isTerminal && progressShown ? "\r" + " ".repeat(features.columns() - 1) + "\r" : "";
        stream.writeBytes((prefix + line + System.lineSeparator()).getBytes(features.charset()));
    }

    public PrintWriter outWriter() {
        return writer(out);
    }

    public PrintWriter errWriter() {
        return writer(err);
    }

    private PrintWriter writer(PrintStream stream) {
        return new PrintWriter(new OutputStreamWriter(stream, features.charset()), true);
    }
}
