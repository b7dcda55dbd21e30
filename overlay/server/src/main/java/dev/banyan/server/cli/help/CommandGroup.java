package dev.banyan.server.cli.help;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Commands that {@code banyan --help} lists under one heading.
 *
 * @param commands picocli command classes by command name, in the order of the help. The key duplicates the name in the
 *     class's annotation, because reading all annotations would slow down every command.
 * @param prominence how the one-screen overview of the help presents each command
 */
public record CommandGroup(String heading, Map<String, Class<?>> commands, Map<String, Prominence> prominence) {
    /** How the one-screen overview presents a command: with its summary, by name only, or not at all. */
    public enum Prominence {
        SUMMARY,
        NAME,
        OMITTED
    }

    public CommandGroup {
        commands = Collections.unmodifiableMap(new LinkedHashMap<>(commands));
        prominence = Map.copyOf(prominence);
    }

    public CommandGroup(String heading) {
        this(heading, Map.of(), Map.of());
    }

    /** Returns a copy with one more command at the end. */
    public CommandGroup with(String name, Class<?> command) {
        return with(name, command, Prominence.SUMMARY);
    }

    /** Returns a copy with one more command at the end, which the overview presents as given. */
    public CommandGroup with(String name, Class<?> command, Prominence level) {
        Map<String, Class<?>> extendedCommands = new LinkedHashMap<>(commands);
        extendedCommands.put(name, command);
        Map<String, Prominence> extendedProminence = new LinkedHashMap<>(prominence);
        extendedProminence.put(name, level);
        return new CommandGroup(heading, extendedCommands, extendedProminence);
    }

    /** Returns the names of the commands that have this prominence, in order. */
    public List<String> names(Prominence level) {
        return commands.keySet().stream()
                .filter(name -> prominence.get(name) == level)
                .toList();
    }
}
