package dev.banyan.overlay.net.security;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.buffer.ByteBufAllocator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class CertificateWatchTest {
    @TempDir
    Path directory;

    private final Logger logger = (Logger) LoggerFactory.getLogger(CertificateWatch.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    private Instant now = Instant.now();
    private TestAuthority ours;
    private Map<String, Object> settings;
    private NodeTls tls;
    private CertificateWatch watch;

    @BeforeEach
    void start() throws Exception {
        log.start();
        logger.addAppender(log);
        ours = new TestAuthority(directory, "ours");
        settings = ours.issue("a");
        tls = NodeTls.of(TestAuthority.section(settings), "a").orElseThrow();
        watch = new CertificateWatch(tls, TestAuthority.section(settings), "a", () -> now);
    }

    @AfterEach
    void end() {
        logger.detachAppender(log);
        tls.close();
    }

    private boolean isTakenBy(NodeTls other) {
        return TlsSelfTest.tryHandshake(
                                tls.newServerHandler(ByteBufAllocator.DEFAULT),
                                other.newClientHandler(ByteBufAllocator.DEFAULT))
                        == null
                && TlsSelfTest.tryHandshake(
                                other.newServerHandler(ByteBufAllocator.DEFAULT),
                                tls.newClientHandler(ByteBufAllocator.DEFAULT))
                        == null;
    }

    private List<String> logged(Level level) {
        return log.list.stream()
                .filter(event -> event.getLevel() == level)
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    /** By those of another authority. */
    private TestAuthority replaceFiles() throws Exception {
        TestAuthority next = new TestAuthority(Files.createDirectory(directory.resolve("next")), "next");
        for (Map.Entry<String, Object> file : next.issue("a").entrySet()) {
            Files.copy(
                    Path.of(file.getValue().toString()),
                    Path.of(settings.get(file.getKey()).toString()),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        return next;
    }

    @Test
    void usesFilesThatHaveChangedOnceTheyRest() throws Exception {
        try (NodeTls other = replaceFiles().tls("b", "auto")) {
            assertThat(isTakenBy(other)).isFalse();
            watch.poll();
            assertThat(isTakenBy(other)).as("files that may still be written").isFalse();
            watch.poll();
            assertThat(isTakenBy(other)).isTrue();
            assertThat(watch.loadError()).isEmpty();
        }
    }

    @Test
    void aBrokenFileLeavesTheFormerCertificateAndIsToldOnce() throws Exception {
        try (NodeTls other = new TestAuthority(directory, "second").tls("b", "auto");
                NodeTls friend = ours.tls("friend", "auto")) {
            Path key = Path.of(settings.get("key").toString());
            byte[] whole = Files.readAllBytes(key);
            Files.writeString(key, "-----BEGIN PRIVATE");
            for (int i = 0; i < 5; i++) {
                watch.poll();
            }
            assertThat(isTakenBy(friend)).isTrue();
            assertThat(isTakenBy(other)).isFalse();
            assertThat(logged(Level.ERROR))
                    .singleElement()
                    .asString()
                    .contains("continues to use its previous certificate", "a.key");
            assertThat(watch.loadError())
                    .hasValueSatisfying(why -> assertThat(why).contains("banyan.security.key"));

            Files.write(key, whole);
            watch.poll();
            watch.poll();
            assertThat(watch.loadError()).isEmpty();
        }
    }

    @Test
    void warnsOfCertificatesThatLastForDaysInTheirLastThird() {
        watch.poll();
        assertThat(log.list).isEmpty();
        now = watch.expiry().at().minus(Duration.ofHours(1));
        watch.poll();
        assertThat(logged(Level.WARN)).hasSize(1);
    }

    @Test
    void warnsOnceADayFromThirtyDaysOn() throws Exception {
        watch.load(TestAuthority.section(ours.issueUntil(now.plus(Duration.ofDays(300)), "a")));
        log.list.clear();
        Instant end = watch.expiry().at();
        now = end.minus(Duration.ofDays(31));
        watch.poll();
        assertThat(log.list).isEmpty();
        now = end.minus(Duration.ofDays(29));
        for (int hour = 0; hour < 48; hour++) {
            watch.poll();
            now = now.plus(Duration.ofHours(1));
        }
        assertThat(logged(Level.WARN)).hasSize(2).first().asString().contains("expires in 29 days");
        now = end.plus(Duration.ofDays(2));
        watch.poll();
        assertThat(logged(Level.ERROR)).singleElement().asString().contains("expired at");
    }
}
