package dev.banyan.overlay.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import dev.banyan.overlay.engine.live.core.LiveSettings;
import dev.banyan.tree.config.Section;
import io.netty.util.internal.PlatformDependent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fits what a node keeps in buffers into the memory that its JVM may have outside the heap. That is as much as the heap, so a quarter of a
 * small host. Beyond it reads of sockets fail, which ends links.
 */
final class DirectMemory {
    private static final Logger LOG = LoggerFactory.getLogger(DirectMemory.class);

    private static final String STREAMS = "banyan.live.memory";
    /** Part of the memory for live streams; the rest is for files, for what is on its way, and lost between buffers. */
    private static final int STREAMS_PART = 2;

    private static final String CHUNKS = "banyan.bulk.hot-bytes";
    private static final int CHUNKS_PART = 8;

    private DirectMemory() {}

    /** The settings of a node with smaller ones in place of those that do not fit into this JVM. */
    static Config fit(Config config) {
        return fit(config, PlatformDependent.maxDirectMemory());
    }

    /** @param mostBytes that the JVM may have */
    static Config fit(Config config, long mostBytes) {
        long least = LiveSettings.leastMemoryBytes(Section.at(config, "banyan.live"));
        Config fitting = atMost(config, STREAMS, Math.max(least, mostBytes / STREAMS_PART), mostBytes);
        return atMost(fitting, CHUNKS, mostBytes / CHUNKS_PART, mostBytes);
    }

    private static Config atMost(Config config, String key, long bytes, long mostBytes) {
        int name = key.lastIndexOf('.') + 1;
        long asked =
                Section.at(config, key.substring(0, name - 1)).bytesBetween(0, Long.MAX_VALUE / 2, key.substring(name));
        if (asked <= bytes) {
            return config;
        }
        // A default adapts silently; only a value that the operator has chosen deserves advice.
        if (!"reference.conf".equals(config.getValue(key).origin().resource())) {
            LOG.info(
                    "{} is reduced to {} MiB from {} MiB, because this JVM has only {} MiB of direct memory;"
                            + " raise -XX:MaxDirectMemorySize to use more",
                    key,
                    bytes >> 20,
                    asked >> 20,
                    mostBytes >> 20);
        }
        return config.withValue(key, ConfigValueFactory.fromAnyRef(bytes, "direct memory limit of this JVM"));
    }
}
