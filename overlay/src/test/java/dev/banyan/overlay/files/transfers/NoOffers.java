package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Offers no patches. */
public final class NoOffers implements PatchHandler.Offers {
    @Override
    public boolean hasSent(String name) {
        return false;
    }

    @Override
    public Optional<SourceContent> lastSent(String name) {
        return Optional.empty();
    }

    @Override
    public void offerForSend(OutgoingTransfer transfer, SourceContent content, long limitBitsPerSecond) {}

    @Override
    public void offerForSupply(TransferHeader header, SourceContent content, Path name) {}

    @Override
    public void offerForDownload(TransferHeader header, List<String> bases, long limitBitsPerSecond) {}

    @Override
    public void withdraw(TransferId id) {}
}
