package dev.banyan.bench.live;

import java.util.ArrayList;
import java.util.List;

/** Has programs that know nothing of a benchmark end with the process that started them, also when that one is killed. */
public final class Tether {
    /**
     * The shell becomes the program, so that the number of the process stays. Beside it a process reads the pipe from whoever started it, and ends
     * the program when the pipe ends.
     */
    private static final String UNTIL_PIPE_ENDS =
            "exec 3<&0; { cat <&3 && kill -9 $$; } 2>/dev/null & exec \"$@\" 3<&- </dev/null";

    private Tether() {}

    /** The command with which to start a program; the process must have a pipe as its stdin, as a {@link ProcessBuilder} gives it. */
    public static List<String> endsWithThisProcess(List<String> command) {
        List<String> words = new ArrayList<>(List.of("sh", "-c", UNTIL_PIPE_ENDS, "sh"));
        words.addAll(command);
        return words;
    }

    /** Ends such a program at once, and what it started. */
    public static void end(Process process) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
