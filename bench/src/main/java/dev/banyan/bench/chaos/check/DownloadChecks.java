package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.history.Copy;
import dev.banyan.bench.chaos.history.Event;
import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.chaos.history.History;
import dev.banyan.bench.chaos.history.Operation.Downloaded;
import dev.banyan.bench.chaos.history.Result;
import java.util.stream.Stream;

/** Checks the {@link Promise}s on downloads: correct content (G1), durable cache (G2), no partial output (X1). */
record DownloadChecks(History history, Findings findings) {

    void run() {
        for (Event<Downloaded> event : history.all(Downloaded.class)) {
            Downloaded download = event.fact();
            if (download.result().succeeded()) {
                findings.always(
                        Promise.G1,
                        download.output().equals(Copy.of(download.version())),
                        () -> "a download on " + event.node() + " succeeded with " + download.output() + " instead of v"
                                + download.version(),
                        event);
            } else if (download.result().code() != Result.UNKNOWN) {
                findings.always(
                        Promise.X1,
                        download.output().equals(Copy.NONE),
                        () -> "a download on " + event.node() + " failed, but left " + download.output(),
                        event);
            }
            if (download.mustBeCached() && !mayHaveLostCacheToFault(event)) {
                findings.always(
                        Promise.G2,
                        download.result().succeeded(),
                        () -> event.node() + " has lost content that it had cached",
                        event);
            }
        }
    }

    private boolean mayHaveLostCacheToFault(Event<Downloaded> download) {
        return Stream.of(FaultKind.CORRUPT, FaultKind.DISK_FULL)
                .anyMatch(kind -> history.hadFault(kind, download.node(), 0, download.end()));
    }
}
