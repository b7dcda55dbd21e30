package dev.banyan.server;

import java.nio.file.Path;
import java.util.Map;

/** Adds commands to {@link Main} from another module. Implementations are found with {@link java.util.ServiceLoader}. */
public interface CommandProvider {
    /**
     * Returns picocli command classes by command name, in the order of the help. A class may declare a constructor that takes the
     * {@link dev.banyan.server.cli.Console}.
     */
    Map<String, Class<?>> commands();

    /**
     * Loads the classes that these commands need in the class archive. See {@link ClassArchiveWarmup}.
     *
     * @param directory an existing temporary directory, which the caller deletes
     */
    default void warmUp(Path directory) {}
}
