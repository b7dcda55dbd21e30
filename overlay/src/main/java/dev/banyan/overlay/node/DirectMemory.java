package dev.banyan.overlay.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import dev.banyan.overlay.engine.live.core.LiveSettings;
import dev.banyan.tree.config.Section;
import io.netty.util.internal.PlatformDependent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reduces a node's buffer settings to fit the JVM's direct memory, whose limit defaults to the heap limit, which
 * defaults to a quarter of the host's memory. When direct memory runs out, socket reads fail and links close.
 */
final class DirectMemory {
    private static final Logger LOG = LoggerFactory.getLogger(DirectMemory.class);

    private static final String STREAM_MEMORY_KEY = "banyan.live.memory";
    /** Live streams get at most half of the direct memory; the rest is for files, data in flight and fragmentation. */
    private static final int STREAMS_DIVISOR = 2;

    private static final String CHUNK_CACHE_KEY = "banyan.bulk.hot-bytes";
    private static final int CHUNK_CACHE_DIVISOR = 8;

    /** The topics and subscriptions of a group get at most a third of the heap. */
    private static final int TOPICS_DIVISOR = 3;

    private DirectMemory() {}

    static Config fit(Config config) {
        return fitHeap(
                fit(config, PlatformDependent.maxDirectMemory()),
                Runtime.getRuntime().maxMemory());
    }

    /** Reduces {@code banyan.live.topic-memory} silently, because the error at that limit names the heap. */
    static Config fitHeap(Config config, long heapBytesMax) {
        long capBytes = heapBytesMax / TOPICS_DIVISOR;
        return Section.at(config, "banyan.live").bytesBetween(0, Long.MAX_VALUE / 2, "topic-memory") <= capBytes
                ? config
                : config.withValue(
                        "banyan.live.topic-memory", ConfigValueFactory.fromAnyRef(capBytes, "heap limit of this JVM"));
    }

    /** @param directBytesMax the JVM's limit of direct memory */
    static Config fit(Config config, long directBytesMax) {
        long streamBytesMin = LiveSettings.minimumMemoryBytes(Section.at(config, "banyan.live"));
        Config withStreamCap = capSetting(
                config, STREAM_MEMORY_KEY, Math.max(streamBytesMin, directBytesMax / STREAMS_DIVISOR), directBytesMax);
        return capSetting(withStreamCap, CHUNK_CACHE_KEY, directBytesMax / CHUNK_CACHE_DIVISOR, directBytesMax);
    }

    private static Config capSetting(Config config, String key, long capBytes, long directBytesMax) {
        int nameStart = key.lastIndexOf('.') + 1;
        long configured = Section.at(config, key.substring(0, nameStart - 1))
                .bytesBetween(0, Long.MAX_VALUE / 2, key.substring(nameStart));
        if (configured <= capBytes) {
            return config;
        }
        // A default value is reduced silently. Log only if the operator has set the value.
        if (!"reference.conf".equals(config.getValue(key).origin().resource())) {
            LOG.info(
                    "{} is reduced to {} MiB from {} MiB, because this JVM has only {} MiB of direct memory;"
                            + " raise -XX:MaxDirectMemorySize to use more",
                    key,
                    capBytes >> 20,
                    configured >> 20,
                    directBytesMax >> 20);
        }
        return config.withValue(key, ConfigValueFactory.fromAnyRef(capBytes, "direct memory limit of this JVM"));
    }
}
