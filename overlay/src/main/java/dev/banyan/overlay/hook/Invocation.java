package dev.banyan.overlay.hook;

import java.nio.file.Path;
import java.util.Map;

/** One requested run of a deployment's program. Thread-safe. */
public final class Invocation {
    /** The name of the deployer. */
    final String source;

    /** The deployed name. */
    final Path target;

    final String version;

    /** Added to the variables of every hook, and may replace them. */
    final Map<String, String> variables;

    private volatile boolean cancelled;

    public Invocation(String source, Path target, String version, Map<String, String> variables) {
        this.source = source;
        this.target = target;
        this.version = version;
        this.variables = Map.copyOf(variables);
    }

    /** Ends the program and its children, or keeps it from starting. The run fails, unless it has already ended. */
    public void cancel() {
        cancelled = true;
    }

    boolean isCancelled() {
        return cancelled;
    }
}
