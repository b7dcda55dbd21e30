package dev.banyan.server;

import dev.banyan.server.cli.help.CommandGroup;
import java.nio.file.Path;

/** Adds commands to {@link Main} from another module. Implementations are found with {@link java.util.ServiceLoader}. */
public interface CommandProvider {
    /**
     * Returns the commands, which the help lists under their own heading. A command class may declare a constructor that takes
     * the {@link dev.banyan.server.cli.Console}.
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
