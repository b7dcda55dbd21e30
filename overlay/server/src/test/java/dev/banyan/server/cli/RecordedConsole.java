package dev.banyan.server.cli;

import dev.banyan.server.cli.Console.TerminalFeatures;
import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** A console whose output a test can read. */
public final class RecordedConsole {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Charset charset;
    private final Console console;

    private RecordedConsole(TerminalFeatures features, Map<String, String> environment) {
        charset = features.charset();
        console = new Console(out, err, features, environment);
    }

    /** Nobody watches. */
    public static RecordedConsole piped() {
        return of(new TerminalFeatures(false, false, 80, true, StandardCharsets.UTF_8));
    }

    /** Somebody watches both streams. */
    public static RecordedConsole watched(boolean colour) {
        return of(new TerminalFeatures(true, true, 60, colour, StandardCharsets.UTF_8));
    }

    public static RecordedConsole of(TerminalFeatures features) {
        return new RecordedConsole(features, Map.of());
    }

    /** As {@link #piped}, for a command with these environment variables. */
    public static RecordedConsole with(Map<String, String> environment) {
        return new RecordedConsole(new TerminalFeatures(false, false, 80, false, StandardCharsets.UTF_8), environment);
    }

    public Console console() {
        return console;
    }

    public String out() {
        return out.toString(charset);
    }

    public String err() {
        return err.toString(charset);
    }
}
