package dev.banyan.server.cli.text;

import dev.banyan.overlay.base.platform.CommandShell;

/** Quotes arguments of the commands that messages suggest. */
public final class ShellWord {
    private ShellWord() {}

    /** Returns the text as one shell word, quoted if necessary. */
    public static String of(Object text) {
        return CommandShell.current().quoteIfNeeded(text.toString());
    }
}
