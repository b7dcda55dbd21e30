package dev.banyan.server;

import dev.banyan.server.cli.help.CommandGroup;
import java.nio.file.Path;

/** Adds commands to {@link Main} from another module. Implementations are found with {@link java.util.ServiceLoader}. */
public interface CommandProvider {
    /**
     * Returns the commands, which the help lists under their own heading. A command gets the console by extending
     * {@link dev.banyan.server.cli.BaseCommand}.
     */
    CommandGroup commands();

    /**
     * Loads the classes that these commands need, so that the class data sharing archive includes them. See {@link
     * ClassArchiveWarmup}.
     *
     * @param directory an existing temporary directory, which the caller deletes
     */
    default void warmUp(Path directory) {}
}
