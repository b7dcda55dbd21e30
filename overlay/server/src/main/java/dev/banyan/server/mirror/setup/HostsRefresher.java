package dev.banyan.server.mirror.setup;

import dev.banyan.server.mirror.config.MirrorSettings;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically updates the {@code hosts.toml} files that {@link ContainerdSetup} has generated in {@code banyan.mirror.hosts-directory}.
 * Otherwise those files would hide later changes to the operator's certificates and defaults, and containerd would fail
 * every pull once a certificate that they name is removed.
 */
public final class HostsRefresher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HostsRefresher.class);

    /** Well below the 10 s after which a kubelet retries a pull. */
    private static final long PERIOD_SECONDS = 2;

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("banyan-hosts-refresher", true));
    private List<String> loggedWarnings = List.of();

    /** Starts the periodic updates, if a hosts directory is configured. */
    public void start(MirrorSettings settings, Optional<Path> caFile) {
        settings.hostsDirectory().ifPresent(root -> {
            var _ = timer.scheduleWithFixedDelay(
                    () -> refresh(root, settings, caFile), 0, PERIOD_SECONDS, TimeUnit.SECONDS);
        });
    }

    private void refresh(Path root, MirrorSettings settings, Optional<Path> caFile) {
        List<String> warnings = new ArrayList<>();
        try {
            new ContainerdSetup(root, LOG::info, warnings::add).refresh(settings, caFile);
        } catch (IOException | RuntimeException e) {
            warnings.add("containerd's pulls may fail until you run 'banyan mirror setup containerd --write " + root
                    + "': " + e.getMessage());
        }
        if (!warnings.equals(loggedWarnings)) {
            warnings.forEach(LOG::warn);
        }
        loggedWarnings = warnings;
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
