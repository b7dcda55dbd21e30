package dev.banyan.overlay.files.release.scan;

import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.UntrustedText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Counts the paths or patterns with one kind of problem in a scan, and keeps a few examples. One thread at a time. */
final class ScanFindings {
    private static final int KEPT_MAX = 5;

    private final List<String> examples = new ArrayList<>();
    private long count;

    void add(String example) {
        count++;
        if (examples.size() < KEPT_MAX) {
            examples.add(UntrustedText.sanitiseReason(example));
        }
    }

    /** Throws an exception if there are findings, so that the directory is not sent. */
    void failIfAny(Path directory, String problem, String advice) throws StoreException {
        Optional<String> reason = warning(problem, advice);
        if (reason.isPresent()) {
            throw new StoreException(StoreException.Kind.IO, "cannot send " + directory + ": " + reason.get());
        }
    }

    /** Returns a text of the form {@code PROBLEM: a, b and 3 more; ADVICE}; empty without findings. The advice may be empty. */
    Optional<String> warning(String problem, String advice) {
        long more = count - examples.size();
        return count == 0
                ? Optional.empty()
                : Optional.of(problem + ": " + String.join(", ", examples) + (more > 0 ? " and " + more + " more" : "")
                        + (advice.isEmpty() ? "" : "; " + advice));
    }
}
