package dev.banyan.overlay.engine.bulk;

import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The facts from which a new {@link TransferRun} resumes, besides the file and the pages. On the event loop only. */
final class Checkpoint {
    /** The verified chunks that can be read from a recipient's copy. */
    final BitSet storedChunks = new BitSet();

    /** Reports the outcome of the commit to a core; null until the commit has ended. A copy is committed only once. */
    TransferCore.@Nullable Call commitOutcome;

    private final Map<Class<?>, TransferCommand> lasting = new LinkedHashMap<>();
    private int lastLinkNumber;

    /** Keeps a message that remains true, such as the plan, for later runs. It replaces an earlier one of its type. */
    void retain(TransferCommand message) {
        lasting.put(message.getClass(), message);
    }

    List<TransferCommand> retained() {
        return List.copyOf(lasting.values());
    }

    boolean isCopyAbandoned() {
        return lasting.containsKey(TransferEvent.CopyAbandoned.class);
    }

    /** Numbers are unique across runs, so that a core ignores late frames from the links of its predecessor. */
    int nextLinkNumber() {
        return ++lastLinkNumber;
    }
}
