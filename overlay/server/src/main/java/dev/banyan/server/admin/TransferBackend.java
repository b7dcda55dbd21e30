package dev.banyan.server.admin;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.ReleaseVersion;
import dev.banyan.overlay.SendOptions;
import dev.banyan.server.admin.json.BottleneckReport;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.TransferLinks;
import dev.banyan.server.admin.json.TransferMembers;
import dev.banyan.server.admin.json.TransferReport;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * The transfers, releases and downloads behind the admin API. The threading rules of {@link AdminBackend} apply; only {@link #send(Path, Optional,
 * SendOptions)} blocks.
 */
public interface TransferBackend {
    /** Returns the running and recently finished transfers, oldest first. */
    List<TransferReport> reports();

    /**
     * Returns each recipient's progress as far as this node knows it; empty if the transfer is not in {@link
     * #reports}.
     */
    Optional<TransferMembers> recipientProgress(String id);

    /** Returns the progress of a transfer that was started through this API; empty if the ID is unknown. */
    Optional<SendReport> sendReport(String id);

    /** Completes normally when a transfer started through this API ends or {@code wait} elapses; at once if the ID is unknown. */
    CompletionStage<?> whenEnded(String id, Duration wait);

    /**
     * Starts sending a file or directory. A directory is scanned before this method returns, so for a directory, call
     * it on a dispatcher for blocking work.
     *
     * @param file an absolute path
     * @param name the name under which recipients store it; empty to use the file name
     * @throws dev.banyan.overlay.OverlayException if the transfer cannot start
     */
    SendReport send(Path file, Optional<String> name, SendOptions options);

    /**
     * Sends the incoming bytes as a file; see {@link dev.banyan.overlay.Group#send(String, Source, SendOptions)}. The
     * flow emits one report, after the input has ended.
     */
    Flow<ByteString, SendReport, NotUsed> send(String fileName, SendOptions options);

    /**
     * Downloads a URL through the group's cache; see {@link dev.banyan.overlay.Group#fetch}.
     *
     * @throws dev.banyan.overlay.OverlayException if the download cannot start
     */
    CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options, Optional<Path> output);

    /**
     * Preloads a URL into other members' caches; see {@link dev.banyan.overlay.Group#preload}.
     *
     * @param members the number of recipients to choose at random; 0 for all that {@code to} selects
     * @return the initial progress of the transfer
     * @throws dev.banyan.overlay.OverlayException if the download cannot start
     */
    CompletionStage<SendReport> preload(URI uri, FetchOptions options, SendOptions to, int members);

    /**
     * Queries all members for their versions of received directories; see {@link dev.banyan.overlay.Group#releases}.
     */
    CompletionStage<GatheredAnswers<List<ReleaseVersion>>> releases(Optional<String> directory);

    /**
     * Rolls a directory back; see {@link dev.banyan.overlay.Group#rollback}.
     *
     * @return the initial progress of the rollback
     */
    CompletionStage<SendReport> rollback(String directory, Optional<String> version, SendOptions options);

    /**
     * Limits each node's send rate for a transfer that was started through this API; empty if the ID is unknown.
     *
     * @param bitsPerSecond 0 for no limit
     * @throws dev.banyan.overlay.OverlayException if the transfer has ended
     */
    Optional<SendReport> limitRate(String id, long bitsPerSecond);

    /**
     * Cancels, on all members, a transfer that was started through this API or a download that this node started.
     * Returns empty if the ID is unknown.
     *
     * @throws dev.banyan.overlay.OverlayException if the transfer has ended
     */
    Optional<SendReport> cancel(String id);

    /** Asks each member which peers sent it a transfer's content. */
    CompletionStage<TransferLinks> links(String id);

    /** Finds a transfer's bottleneck: the slowest recipient's if this node is the source, otherwise this node's. */
    CompletionStage<BottleneckReport> bottleneck(String id);
}
