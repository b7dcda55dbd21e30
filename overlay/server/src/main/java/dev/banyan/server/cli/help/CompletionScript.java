package dev.banyan.server.cli.help;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.AutoComplete;
import picocli.CommandLine;

/** Generates the completion script for bash and zsh with picocli, and corrects three defects in it. */
public final class CompletionScript {
    /** Matches the declaration or a use of a shell array that holds the completions of one option or argument. */
    private static final Pattern CANDIDATE_ARRAY =
            Pattern.compile("(?:local |\\$\\{)\\w*_(?:option|pos_param)_args\\b");

    /** Picocli passes file names to {@code compgen -W}, which in bash expands the names and so runs any command embedded in one. */
    private static final String EXPANDING_REPLY =
            "COMPREPLY=( $(compgen -W \"${commands// /$'\\n'}${IFS}${positionals}\" -- \"${curr_word}\") )";

    private static final String LITERAL_REPLY = """
            if [ -n "$BASH_VERSION" ]; then
                  COMPREPLY=( $(compgen -W "${commands// /$'\\n'}" -- "${curr_word}") )
                  local candidate
                  while read -r candidate; do [ -z "$candidate" ] || COMPREPLY+=("$candidate"); done <<<"$positionals"
                else
                  %s
                fi""".formatted(EXPANDING_REPLY);

    /** Picocli's option test uses the previous word as a regular expression, so it also accepts part of an option. */
    private static final Pattern OPTION_TEST = Pattern.compile("\"(\\$\\{\\w+})\" =~ (\\$\\{previousWord})");

    private CompletionScript() {}

    /** Returns the script for a command and all its subcommands. */
    public static String of(CommandLine command) {
        // Picocli names each array after the parameter label, so options that share a label overwrite each other.
        // Number the arrays. Each is used once, in declaration order, so the n-th use gets the n-th array.
        Map<String, Integer> occurrences = new HashMap<>();
        String script = CANDIDATE_ARRAY
                .matcher(AutoComplete.bash(command.getCommandName(), command))
                .replaceAll(match -> "$0_" + occurrences.merge(match.group(), 1, Integer::sum));
        return OPTION_TEST.matcher(script).replaceAll("\"$1\" == *\"'$2'\"*").replace(EXPANDING_REPLY, LITERAL_REPLY);
    }
}
