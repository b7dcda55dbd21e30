package dev.banyan.server.service;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Sends systemd's keep-alive notifications, so that it replaces a frozen process. Runtimes wait indefinitely for a mirror that is open but silent. */
public final class Watchdog implements AutoCloseable {
    private static final int NOTIFICATIONS_PER_TIMEOUT = 4;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "banyan-watchdog");
        thread.setDaemon(true);
        return thread;
    });

    /** Does nothing unless the unit has {@code WatchdogSec}. */
    public Watchdog(Map<String, String> environment) {
        String timeoutMicros = environment.getOrDefault("WATCHDOG_USEC", "");
        if (timeoutMicros.matches("[1-9]\\d{3,17}")) {
            long periodMicros = Long.parseLong(timeoutMicros) / NOTIFICATIONS_PER_TIMEOUT;
            var unused = timer.scheduleWithFixedDelay(
                    () -> Systemd.send(List.of("WATCHDOG=1")), periodMicros, periodMicros, TimeUnit.MICROSECONDS);
        }
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
