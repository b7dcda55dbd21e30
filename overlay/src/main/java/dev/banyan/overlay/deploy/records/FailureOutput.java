package dev.banyan.overlay.deploy.records;

import dev.banyan.overlay.base.text.ProgramOutput;
import dev.banyan.overlay.engine.bulk.transfer.UntrustedText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Bounds the output that is reported with a failure: the failed program's output, followed by the output of the {@code failure-output} hook. */
public final class FailureOutput {
    /** The maximum number of lines that nodes running Banyan 0.3.0 accept in a report. */
    static final int LINES_MAX = 16;

    /** For all lines together, in UTF-8. A response with 8 reports then fits {@code banyan.state.value-limit}. */
    static final int BYTES_MAX = 1280;

    private static final int LINE_CHARS_MAX = 200;

    private FailureOutput() {}

    /** Returns the failed program's output, followed by as many of the last lines of the hook's {@code log} as fit. */
    public static List<String> appendLogTail(List<String> programOutput, List<String> log) {
        List<String> lines = new ArrayList<>(programOutput);
        lines.add(ProgramOutput.LOG_HEADING);
        int logStart = lines.size();
        for (int index = log.size() - 1; index >= 0 && lines.size() < LINES_MAX; index--) {
            lines.add(logStart, UntrustedText.abbreviate(log.get(index), LINE_CHARS_MAX));
            if (utf8Length(lines) > BYTES_MAX) {
                lines.remove(logStart);
                break;
            }
        }
        return lines.size() == logStart ? programOutput : sanitize(lines);
    }

    private static int utf8Length(List<String> lines) {
        return String.join("", lines).getBytes(StandardCharsets.UTF_8).length;
    }

    /** Returns the last lines that fit into the bounds, without control characters. The lines may come from another member. */
    public static List<String> sanitize(List<String> lines) {
        return UntrustedText.lastLines(lines, LINES_MAX, BYTES_MAX);
    }
}
