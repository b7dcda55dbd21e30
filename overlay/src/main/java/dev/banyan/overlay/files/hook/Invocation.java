package dev.banyan.overlay.files.hook;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** The parameters of one run of a hook or health check, with the means to cancel the run and to read its output. Thread-safe. */
public final class Invocation {
    /**
     * A program with its arguments.
     *
     * @param directory the working directory; empty for that of the node
     */
    public record Program(List<String> command, Optional<Path> directory) {}

    /** The name of the node that sent or deployed the content. */
    final String source;

    /** The path under which the file or directory is received or deployed. */
    final Path target;

    /** The value of {@code BANYAN_DIGEST}; if empty, the digest of the file {@link #target} is computed. */
    final String version;

    /** Environment variables that are added to those that every hook gets, and may override them. */
    final Map<String, String> variables;

    final Program program;

    private final AtomicBoolean cancelled;
    private volatile List<String> output = List.of();

    /** Describes a run of the configured hook. Use {@link #withProgram} to run another program instead. */
    public Invocation(String source, Path target, String version, Map<String, String> variables) {
        this(source, target, version, variables, new Program(List.of(), Optional.empty()), new AtomicBoolean());
    }

    private Invocation(
            String source,
            Path target,
            String version,
            Map<String, String> variables,
            Program program,
            AtomicBoolean cancelled) {
        this.program = program;
        this.cancelled = cancelled;
        this.source = source;
        this.target = target;
        this.version = version;
        this.variables = Map.copyOf(variables);
    }

    /** Returns a copy that runs {@code program}. Cancelling either cancels both, but each has its own output. */
    public Invocation withProgram(Program program) {
        return new Invocation(source, target, version, variables, program, cancelled);
    }

    /** The lines in the last 4 KiB of the output, once the program has ended. They may contain control characters. */
    public List<String> output() {
        return output;
    }

    void setOutput(List<String> lines) {
        output = lines;
    }

    /** Ends the program and its children, or keeps it from starting. The run fails, unless it has already ended. */
    public void cancel() {
        cancelled.set(true);
    }

    public boolean isCancelled() {
        return cancelled.get();
    }
}
