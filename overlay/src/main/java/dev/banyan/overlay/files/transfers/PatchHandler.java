package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.engine.bulk.ContentSink;
import dev.banyan.overlay.engine.bulk.PatchSupplier;
import dev.banyan.overlay.engine.bulk.TransferActor;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The callbacks through which transfers offer and obtain patches against previous versions. On the group's event loop, except where noted. */
public interface PatchHandler {
    /** The prefix of the cache key of a transfer that carries a patch. It names the patch format. */
    String KEY_PREFIX = "patch 1 ";

    /** Offers patches for this node's transfers, before they are announced. Any thread; blocks, and never fails. */
    interface Offers {

        /** Whether this node retains a version that it has sent under this name. */
        boolean hasSent(String name);

        /** Opens the newest retained version of this name, ignoring version numbers in names. The caller closes it. Blocks. */
        Optional<SourceContent> lastSent(String name) throws IOException;

        /**
         * Offers patches for a file or directory, and retains it as a base for later patches if they are likely to save
         * time. The content stays open until its transfer ends.
         */
        void offerForSend(OutgoingTransfer transfer, SourceContent content, long limitBitsPerSecond);

        /** Offers patches for a transfer of a stored version of the directory at this path. */
        void offerForSupply(TransferHeader header, SourceContent content, Path directory);

        /**
         * Offers patches for downloaded content.
         *
         * @param bases the cache keys of its earlier versions
         */
        void offerForDownload(TransferHeader header, List<String> bases, long limitBitsPerSecond);

        /** Withdraws the offer for a transfer that will not be announced. Does not block. */
        void withdraw(TransferId id);
    }

    /** Whether the transfer carries a patch. Any thread. */
    static boolean carriesPatch(TransferHeader header) {
        return header.kind()
                .cacheKey()
                .filter(key -> key.startsWith(KEY_PREFIX))
                .isPresent();
    }

    /** A transfer was announced before this node joined the tree, so this node has missed its offer of patches. */
    void missedOffer(TransferHeader header);

    /** Returns the supplier through which an incoming transfer can obtain a patch for its content. */
    PatchSupplier supplier(TransferHeader header);

    /** Returns the sink for the content of a transfer that carries a patch. */
    ContentSink openSink(TransferHeader header);

    /** Creates the actor that receives and relays a transfer that carries a patch. */
    TransferActor receive(TransferActor.Wiring actorWiring, TransferCore core);

    /** Called for every transfer whose rate limit changes. */
    void rateLimitChanged(TransferId id, long bitsPerSecond);

    /** Reports the network rates that this node has measured during a transfer. */
    void ratesMeasured(AccessRate rate);

    /** Called for every transfer in which this node's state changes. */
    void stateChanged(TransferHeader header, MemberState state);

    /** Called for every transfer that ends, or is refused before its start. */
    void ended(TransferId id);
}
