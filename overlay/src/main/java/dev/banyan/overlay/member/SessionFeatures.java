package dev.banyan.overlay.member;

import dev.banyan.overlay.fetch.FetchResources;
import dev.banyan.overlay.fetch.Fetches;
import dev.banyan.overlay.group.GroupFeatures;
import dev.banyan.overlay.group.TransferFeature;
import dev.banyan.overlay.patch.Patches;
import dev.banyan.overlay.release.Releases;
import dev.banyan.overlay.release.receive.ReceiveStorage;
import dev.banyan.overlay.state.core.StateActions;
import dev.banyan.overlay.transfers.Announcer;
import dev.banyan.overlay.transfers.FileSender;
import dev.banyan.overlay.transfers.GroupTransfers;
import dev.banyan.overlay.transfers.TransferWiring;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The features that are created anew for each session of a group. */
public final class SessionFeatures implements GroupFeatures {
    private final TransferWiring wiring;
    private final GroupTransfers transfers;
    private final Lazy<FileSender> sender;
    private final Lazy<Fetches> fetches;
    private final Lazy<Patches> patches;
    private final StateActions state;

    SessionFeatures(
            TransferWiring wiring,
            ReceiveStorage storage,
            Releases releases,
            FetchResources fetch,
            FileSender.Members members,
            Function<Announcer, Patches> patchFactory,
            StateActions state) {
        this.wiring = wiring;
        this.transfers = new GroupTransfers(wiring, storage, releases, this::fetches, this::patches);
        this.patches = new Lazy<>(() -> patchFactory.apply(transfers));
        this.sender = new Lazy<>(() -> new FileSender(
                wiring, transfers, members, releases.stamps(), patches.get().offers()));
        this.fetches = new Lazy<>(
                () -> new Fetches(wiring, transfers, fetch, patches.get().offers()));
        this.state = state;
    }

    @Override
    public TransferFeature transfers() {
        return transfers;
    }

    @Override
    public StateActions state() {
        return state;
    }

    FileSender sender() {
        return sender.get();
    }

    Patches patches() {
        return patches.get();
    }

    Fetches fetches() {
        return fetches.get();
    }

    /** Passes the node's upload limit to the planner of transfers. The value is read on the event loop, so the latest one wins. */
    void applyUpLimit(LongSupplier bitsPerSecond) {
        wiring.enqueue((coordinator, now) -> coordinator.upLimited(now, bitsPerSecond.getAsLong()));
    }
}
