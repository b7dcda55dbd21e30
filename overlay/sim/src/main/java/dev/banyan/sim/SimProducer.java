package dev.banyan.sim;

import java.util.Optional;

/**
 * What a simulated node sends as a stream, while it comes.
 *
 * @param fileBytes how much there is in all
 * @param mostBytes how much the header of the transfer allows; not less
 * @param bytesPerSecond how fast it comes
 * @param stall a break in the middle
 * @param breaksOff whether there is no end: after all those bytes the producer fails
 */
public record SimProducer(
        long fileBytes, long mostBytes, long bytesPerSecond, Optional<Stall> stall, boolean breaksOff) {
    /** What a producer that breaks off has the others told. */
    public static final String BROKE_OFF = "the producer aborted";

    /** Nothing comes for that long once so many bytes are there. */
    public record Stall(long atBytes, long nanos) {}

    /** Lets the transfer grow from now on. */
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
                    transfer.grown((int) (next / chunkBytes));
                }
                feed(transfer, shell, next);
            });
        } else if (breaksOff) {
            transfer.brokeOff(BROKE_OFF);
        } else {
            transfer.ended(fileBytes);
            transfer.grown(transfer.core().header().chunkCount());
        }
    }
}
