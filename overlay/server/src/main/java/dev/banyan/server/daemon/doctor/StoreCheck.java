package dev.banyan.server.daemon.doctor;

import dev.banyan.overlay.group.status.DurableStatus;
import java.util.ArrayList;
import java.util.List;

/** Reports if this node's store of durable topics is failing or has been damaged. */
final class StoreCheck {
    private static final String NAME = "store";

    private StoreCheck() {}

    static List<Finding> run(DurableStatus.Store store) {
        List<Finding> findings = new ArrayList<>();
        if (!store.failure().isEmpty()) {
            findings.add(Finding.problem(
                    NAME,
                    "the store of durable topics is failing: " + store.failure()
                            + "; it resumes by itself once the cause is removed"));
        }
        if (!store.damagedCopy().isEmpty()) {
            findings.add(Finding.warning(
                    NAME,
                    "the store of durable topics was damaged and has been replaced; check the disk, then delete "
                            + store.damagedCopy()));
        }
        return findings;
    }
}
