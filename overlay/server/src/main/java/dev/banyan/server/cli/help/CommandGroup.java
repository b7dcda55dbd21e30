package dev.banyan.server.cli.help;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Commands that {@code banyan --help} lists under one heading.
 *
 * @param commands picocli command classes by command name, in the order of the help. The name is repeated here because reading
 *     the annotations of all classes would slow down every command.
 */
public record CommandGroup(String heading, Map<String, Class<?>> commands) {
    /** The heading of the rarely used commands, which the overview only names, so that it fits a screen. */
    public static final String OTHER = "Other commands";

    public CommandGroup {
        commands = Collections.unmodifiableMap(new LinkedHashMap<>(commands));
    }

    /** Creates an empty group. */
    public CommandGroup(String heading) {
        this(heading, Map.of());
    }

    /** Returns a copy with one more command at the end. */
    public CommandGroup with(String name, Class<?> command) {
        Map<String, Class<?>> extended = new LinkedHashMap<>(commands);
        extended.put(name, command);
        return new CommandGroup(heading, extended);
    }
}
