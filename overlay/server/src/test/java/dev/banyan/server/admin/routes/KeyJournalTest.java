package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyJournalTest {
    private static final Duration AFTER_WINDOW = IdempotencyKeys.RETENTION.plusSeconds(1);

    @TempDir
    Path directory;

    private Duration now = Duration.ZERO;

    private KeyJournal start() {
        return new KeyJournal(directory, Runnable::run, () -> now.toMillis(), () -> now.toNanos());
    }

    private static void publish(KeyJournal journal, String key) {
        journal.begin(key, "content");
        journal.end(key, KeyJournal.State.ENDED, "receipt");
    }

    private static Optional<KeyJournal.Entry> earlier(KeyJournal journal, String key) {
        return journal.findFromEarlierRun(key).toCompletableFuture().join();
    }

    @Test
    void downtimeDoesNotCountTowardsTheWindowUpToALimit() {
        publish(start(), "k");
        now = KeyJournal.AGE_MAX;
        assertThat(earlier(start(), "k")).map(KeyJournal.Entry::receipt).hasValue("receipt");
        now = now.plusSeconds(1);
        assertThat(earlier(start(), "k")).isEmpty();
    }

    @Test
    void aRestoredKeyExpiresAfterAWindow() {
        publish(start(), "k");
        KeyJournal restarted = start();
        now = AFTER_WINDOW;
        assertThat(earlier(restarted, "k")).isEmpty();
    }

    @Test
    void rotationDropsOldKeysButNotRunningRequests() {
        KeyJournal journal = start();
        journal.begin("running", "content");
        for (String key : new String[] {"old", "recent", "new"}) {
            now = now.plus(key.equals("old") ? Duration.ZERO : AFTER_WINDOW);
            publish(journal, key);
        }
        KeyJournal restarted = start();
        assertThat(earlier(restarted, "old")).isEmpty();
        assertThat(earlier(restarted, "recent")).isPresent();
        assertThat(earlier(restarted, "running")).isPresent();
    }

    @Test
    void aRequestThatPublishedNothingFreesItsKey() {
        KeyJournal journal = start();
        journal.begin("k", "content");
        journal.end("k", KeyJournal.State.ABANDONED, null);
        assertThat(earlier(start(), "k")).isEmpty();
    }

    @Test
    void anUnwritableJournalDoesNotStopPublishers() {
        directory = directory.resolve("missing");
        assertThat(start().begin("k", "content")).isCompleted();
    }
}
