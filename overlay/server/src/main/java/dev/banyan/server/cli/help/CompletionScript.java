package dev.banyan.server.cli.help;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.AutoComplete;
import picocli.CommandLine;

/** The completion script for bash and zsh. */
public final class CompletionScript {
    /** The declaration or the use of an array of candidates. */
    private static final Pattern CANDIDATES = Pattern.compile("(?:local |\\$\\{)\\w*_(?:option|pos_param)_args\\b");

    private CompletionScript() {}

    /** Returns the script for a command and all its subcommands. */
    public static String of(CommandLine command) {
        // Picocli names each array after the parameter label, so options that share a label overwrite each other.
        // It uses each array once, in the order of the declarations, so numbering both keeps them paired.
        Map<String, Integer> occurrences = new HashMap<>();
        return CANDIDATES
                .matcher(AutoComplete.bash(command.getCommandName(), command))
                .replaceAll(match -> "$0_" + occurrences.merge(match.group(), 1, Integer::sum));
    }
}
