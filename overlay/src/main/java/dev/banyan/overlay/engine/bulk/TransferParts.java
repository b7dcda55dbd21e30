package dev.banyan.overlay.engine.bulk;

/** The collaborators that are shared by the classes of one {@link TransferRun}. */
record TransferParts(
        TransferActor.Wiring wiring,
        TransferRun run,
        TransferFile file,
        DiskQueue disk,
        Pages pages,
        ChunkMemory memory,
        TransferMeter meter,
        Checkpoint checkpoint) {
    long nowNanos() {
        return wiring.nanoClock().getAsLong();
    }
}
