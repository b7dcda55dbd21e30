package dev.banyan.sim;

import java.util.Optional;

/**
 * Simulates piped input: data that a node sends while it is still being produced.
 *
 * @param fileBytes the total length of the input
 * @param bytesMax the upper bound on the length that is announced to the recipients; at least {@code fileBytes}
 * @param bytesPerSecond the rate at which the input is produced
 * @param stall an optional pause in the input
 * @param aborts whether the producer fails after the last byte instead of ending the input
 */
public record SimProducer(long fileBytes, long bytesMax, long bytesPerSecond, Optional<Stall> stall, boolean aborts) {
    /** The failure reason that recipients get when the producer aborts. */
    public static final String ABORT_REASON = "the producer aborted";

    /** Pauses the input for {@code nanos} before the chunk that contains the offset {@code atBytes}. */
    public record Stall(long atBytes, long nanos) {}

    /** Starts feeding the input to the transfer, one chunk at a time. */
    void feed(SimTransfer transfer, SimShell shell) {
        feed(transfer, shell, 0);
    }

    private void feed(SimTransfer transfer, SimShell shell, long position) {
        if (transfer.core().isOver()) {
            return;
        }
        int chunkBytes = transfer.core().header().chunkBytes();
        if (position < fileBytes) {
            long next = Math.min(fileBytes, position + chunkBytes);
            long nanos = (long) ((next - position) * (1e9 / bytesPerSecond));
            long pause = stall.filter(stop -> position <= stop.atBytes() && stop.atBytes() < next)
                    .map(Stall::nanos)
                    .orElse(0L);
            shell.after(nanos + pause, () -> {
                if (next % chunkBytes == 0) {
                    transfer.chunksAvailable((int) (next / chunkBytes));
                }
                feed(transfer, shell, next);
            });
        } else if (aborts) {
            transfer.inputFailed(ABORT_REASON);
        } else {
            transfer.inputEnded(fileBytes);
            transfer.chunksAvailable(transfer.core().header().chunkCount());
        }
    }
}
