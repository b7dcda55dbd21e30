package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.Savings;
import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.SavedBytes;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Sums the bytes that recipients did not have to receive, thanks to compression, reuse of local data, and patches. */
public final class SavingsSum {
    /** The maximum number of distinct reasons for not using a patch. Further reasons are counted together. */
    private static final int REASONS_MAX = 16;

    private SavingsSum() {}

    /** Sums over the recipients that have the file. */
    static Savings of(TransferHeader header, TransferOutcome outcome) {
        if (!TransferEntry.hasContent(header)) {
            return Savings.NONE;
        }
        return of(outcome.saved(), outcome.verifiedCount() - outcome.saved().size());
    }

    public static Savings of(Collection<SavedBytes> savedByRecipient, int unreportedRecipientCount) {
        Map<String, Integer> reasons = new TreeMap<>();
        for (SavedBytes saved : savedByRecipient) {
            String reason = saved.notPatched();
            if (!reason.isEmpty()) {
                reasons.merge(reasonKey(reason, reasons.keySet()), 1, Integer::sum);
            }
        }
        return new Savings(
                savedByRecipient.stream().mapToLong(SavedBytes::compression).sum(),
                savedByRecipient.stream().mapToLong(SavedBytes::reuse).sum(),
                savedByRecipient.stream().mapToLong(SavedBytes::patch).sum(),
                reasons,
                unreportedRecipientCount);
    }

    /** The key under which to count a reason: the reason itself, or a catch-all key once {@link #REASONS_MAX} are listed. */
    static String reasonKey(String reason, Set<String> listed) {
        return listed.size() < REASONS_MAX || listed.contains(reason) ? reason : "other reasons";
    }
}
