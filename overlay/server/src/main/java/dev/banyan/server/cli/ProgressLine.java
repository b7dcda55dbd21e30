package dev.banyan.server.cli;

import dev.banyan.server.cli.text.Format;
import java.io.PrintStream;
import java.time.Duration;
import me.tongfei.progressbar.ConsoleProgressBarConsumer;
import me.tongfei.progressbar.ProgressBar;
import me.tongfei.progressbar.ProgressBarBuilder;

/** Displays a progress bar in the last line of a terminal. */
final class ProgressLine implements Progress {
    private static final int UPDATE_MILLIS = 200;

    private final ProgressBar bar;
    private final CloseOnceConsumer consumer;
    private final ProgressText renderer;
    private final Runnable onClose;

    /** Makes close() idempotent. The library closes its consumer only if it has drawn the bar, so ProgressLine closes it too. */
    private static final class CloseOnceConsumer extends ConsoleProgressBarConsumer {
        private volatile boolean isClosed;

        CloseOnceConsumer(PrintStream terminal, int columns) {
            super(terminal, columns);
        }

        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                super.close();
            }
        }
    }

    ProgressLine(PrintStream terminal, int columns, String task, long total, ProgressText renderer, Runnable onClose) {
        this.onClose = onClose;
        this.renderer = renderer;
        consumer = new CloseOnceConsumer(terminal, columns - 1);
        bar = new ProgressBarBuilder()
                .setTaskName(Format.printable(task))
                .setInitialMax(total)
                .setRenderer(renderer)
                .setUpdateIntervalMillis(UPDATE_MILLIS)
                // Otherwise an update that arrives during a redraw would not appear until the next update.
                .continuousUpdate()
                .setConsumer(consumer)
                .build();
    }

    @Override
    public void advanceTo(long amount) {
        bar.stepTo(amount);
    }

    @Override
    public void setPriorElapsed(Duration earlier) {
        renderer.setPriorElapsed(earlier);
    }

    @Override
    public void setTotal(long amount) {
        bar.maxHint(amount);
    }

    @Override
    public void setRemark(String remark) {
        bar.setExtraMessage(Format.printable(remark));
    }

    @Override
    public void close() {
        bar.close();
        consumer.close();
        onClose.run();
    }
}
