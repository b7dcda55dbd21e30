package dev.banyan.overlay.topic.store;

import java.sql.SQLException;
import java.util.concurrent.TimeUnit;

/** Erases the remains of deleted messages in the database file and its write-ahead log, and shrinks the file. Blocks; one thread at a time. */
final class StoreScrubber {
    /** The name of a counter that each purge increments. It is reset to 0 once no purged data remains in the file or its log. */
    static final String UNSCRUBBED = "unscrubbed";

    private static final int FREE_PAGES_MAX = 1024;

    /** The space that one transaction frees; small, because its write-ahead log must fit on a nearly full disk. */
    private static final int SHRINK_BYTES = 1 << 20;

    /** The minimum time between truncations of the write-ahead log, which remove its old copies of pages. */
    private static final long TRUNCATE_INTERVAL_MILLIS = TimeUnit.SECONDS.toMillis(10);

    /** The minimum time between passes, which erase the file's unused space. A purge starts a pass at once. */
    private static final long PASS_INTERVAL_MILLIS = TimeUnit.HOURS.toMillis(1);

    private final Sqlite sql;
    private final StoreCounters counters;
    private long deletionsAtTruncate = -1;
    private long truncatedMillis;
    private long deletionsAtPass = -1;
    private long passStartMillis;

    /** The value of {@link #UNSCRUBBED} when the current pass began; 0 if the pass completes no purge. */
    private long unscrubbedAtPass;

    /** The page at which the current pass continues; 0 if there is no pass. */
    private long nextPage;

    StoreScrubber(Sqlite sql) {
        this.sql = sql;
        this.counters = new StoreCounters(sql);
    }

    boolean isScrubbed() throws SQLException {
        return counters.get(UNSCRUBBED) == 0;
    }

    /**
     * Continues a pass, shrinks the file or truncates its log, as needed. Returns whether more work is due.
     *
     * @param deletions a counter that changes whenever messages are deleted
     * @param allPurgedDeleted whether no purged message is still stored
     */
    boolean step(long nowMillis, long deletions, boolean allPurgedDeleted) throws SQLException {
        passStartMillis = passStartMillis == 0 ? nowMillis : passStartMillis;
        long unscrubbed = allPurgedDeleted ? counters.get(UNSCRUBBED) : 0;
        boolean isPeriodicPassDue =
                deletions != deletionsAtPass && Math.abs(nowMillis - passStartMillis) >= PASS_INTERVAL_MILLIS;
        if (unscrubbed > unscrubbedAtPass || (nextPage == 0 && (unscrubbed > 0 || isPeriodicPassDue))) {
            nextPage = UnusedSpace.FIRST_MAP_PAGE;
            unscrubbedAtPass = unscrubbed;
            deletionsAtPass = deletions;
            passStartMillis = nowMillis;
        }
        if (nextPage != 0) {
            continuePass();
            return nextPage != 0;
        }
        // Never shrink during a pass: that would move pages into the part of the file that the pass has finished.
        if (sql.queryLong("PRAGMA freelist_count") > FREE_PAGES_MAX && sql.queryLong("PRAGMA auto_vacuum") != 0) {
            sql.shrink(SHRINK_BYTES);
            sql.checkpoint();
            return true;
        }
        if (deletions != deletionsAtTruncate && Math.abs(nowMillis - truncatedMillis) >= TRUNCATE_INTERVAL_MILLIS) {
            sql.truncateWal();
            deletionsAtTruncate = deletions;
            truncatedMillis = nowMillis;
        }
        return false;
    }

    private void continuePass() throws SQLException {
        nextPage = UnusedSpace.clear(sql, nextPage);
        if (nextPage == 0 && unscrubbedAtPass > 0) {
            // Write something, so that the following checkpoint syncs the file, including the cleared pages.
            counters.add("scrubs", 1);
            sql.truncateWal();
            if (counters.get(UNSCRUBBED) == unscrubbedAtPass) {
                counters.set(UNSCRUBBED, 0);
            }
            unscrubbedAtPass = 0;
        }
    }
}
