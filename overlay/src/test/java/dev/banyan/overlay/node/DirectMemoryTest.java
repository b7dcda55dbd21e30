package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.engine.live.core.LiveSettings;
import dev.banyan.tree.config.Section;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("long")
class DirectMemoryTest {
    private static final long MIB = 1L << 20;
    private static final Config DEFAULTS = ConfigFactory.load();

    @Test
    void aNodeOnASmallHostKeepsLess() {
        Config small = DirectMemory.fit(DEFAULTS, 128 * MIB);
        assertThat(small.getBytes("banyan.live.memory")).isEqualTo(64 * MIB);
        assertThat(small.getBytes("banyan.bulk.hot-bytes")).isEqualTo(16 * MIB);
    }

    @Test
    void whatFitsStaysAsItIsSet() {
        assertThat(DirectMemory.fit(DEFAULTS, 1024 * MIB)).isSameAs(DEFAULTS);
        Config little = ConfigFactory.parseString("banyan { live.memory = 40 MiB, bulk.hot-bytes = 0 }")
                .withFallback(DEFAULTS);
        assertThat(DirectMemory.fit(little, 128 * MIB)).isSameAs(little);
    }

    @Test
    void everyStreamHasItsMinimumHoweverLittleThereIs() {
        Config tiny = DirectMemory.fit(DEFAULTS, 16 * MIB);
        LiveSettings live = LiveSettings.from(Section.at(tiny, "banyan.live"), Duration.ofSeconds(2), 4096);
        assertThat(live.memoryBytes()).isEqualTo(2L * live.streamLimit() * live.minimumWindowBytes());
    }

    @Test
    void advisesMoreMemoryOnlyForAValueThatTheOperatorHasSet() {
        Logger logger = (Logger) LoggerFactory.getLogger(DirectMemory.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.INFO);
        try {
            DirectMemory.fit(DEFAULTS, 247 * MIB);
            assertThat(log.list).isEmpty();
            DirectMemory.fit(
                    ConfigFactory.parseString("banyan.live.memory = 1 GiB").withFallback(DEFAULTS), 247 * MIB);
            assertThat(log.list).singleElement().asString().contains("banyan.live.memory", "MaxDirectMemorySize");
        } finally {
            logger.setLevel(null);
            logger.detachAppender(log);
        }
    }

    @Test
    void topicsGetAtMostAThirdOfTheHeap() {
        assertThat(DirectMemory.fitHeap(DEFAULTS, 300 * MIB).getBytes("banyan.live.topic-memory"))
                .isEqualTo(100 * MIB);
        assertThat(DirectMemory.fitHeap(DEFAULTS, 4096 * MIB)).isSameAs(DEFAULTS);
    }
}
