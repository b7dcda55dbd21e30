package dev.banyan.server.cli;

import dev.banyan.server.cli.text.Format;
import java.time.Duration;

/** Displays progress without a terminal, as one line every 10 %. */
final class ProgressLog implements Progress {
    private static final int STEPS = 10;

    private final Console console;
    private final String task;
    private long totalBytes;
    private final String rateSuffix;
    private long startNanos = System.nanoTime();
    private String remark = "";
    private int lastShownStep;

    /** @param rateSuffix the text after the rate; may be empty */
    ProgressLog(Console console, String task, long totalBytes, String rateSuffix) {
        this.console = console;
        this.task = task;
        this.totalBytes = totalBytes;
        this.rateSuffix = rateSuffix;
    }

    @Override
    public void advanceTo(long bytes) {
        int step = totalBytes == 0 ? STEPS : (int) (bytes * STEPS / totalBytes);
        if (step > lastShownStep) {
            lastShownStep = step;
            double perSecond = bytes * 1e9 / Math.max(1, System.nanoTime() - startNanos);
            console.note(task + ": " + step * 100 / STEPS + " %, " + Format.bytes(Math.round(perSecond)) + "/s"
                    + (rateSuffix.isEmpty() ? "" : " " + rateSuffix) + (remark.isEmpty() ? "" : ", " + remark));
        }
    }

    @Override
    public void setPriorElapsed(Duration earlier) {
        startNanos -= earlier.toNanos();
    }

    @Override
    public void setTotal(long bytes) {
        totalBytes = bytes;
    }

    /** Shown with the next line. */
    @Override
    public void setRemark(String remark) {
        this.remark = remark;
    }
}
