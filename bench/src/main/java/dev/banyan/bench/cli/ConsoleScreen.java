package dev.banyan.bench.cli;

import dev.banyan.bench.demo.Screen;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.Progress;

/** Prints the demo's output to stdout, or to stderr if stdout is reserved for JSON. */
record ConsoleScreen(Console console, boolean toStderr) implements Screen {

    @Override
    public void print(Tone tone, String line) {
        if (toStderr) {
            console.note(line);
            return;
        }
        switch (tone) {
            case PLAIN -> console.print(line);
            case GOOD -> console.printStyled("fg(green)", line);
            case BAD -> console.printStyled("fg(red)", line);
            case FAINT -> console.printStyled("faint", line);
        }
    }

    @Override
    public void note(String line) {
        console.notice(line);
    }

    @Override
    public boolean supportsUnicode() {
        return console.canDrawBoxes();
    }

    @Override
    public Progress progress(String task, long totalBytes) {
        return console.progressOrLog(task, totalBytes, "in total");
    }
}
