package dev.banyan.overlay.engine.bulk.transfer;

/** Exposes the internals of a {@link TransferCore} to tests and the simulator's invariants. Nodes do not use it. */
public record CoreInspection(TransferCore core) {
    /** Returns the verified chunks; for a pure relay, those that are still in memory. */
    public Bitmap verifiedChunks() {
        return Bitmap.of(core.state.header.chunkCount(), core.state.chunks.verified());
    }

    /** Payload received and not yet stored, in bytes; never above {@link TransferCore#windowBytes}. */
    public long unstoredBytes() {
        return core.state.chunks.unstoredBytes();
    }
}
