package dev.banyan.server.cli;

import org.jspecify.annotations.Nullable;

/** Signals that a test sends. */
public final class FakeSignals implements Signals {
    private volatile @Nullable Receiver receiver;
    private volatile @Nullable Integer halted;

    /** Hands one to whoever takes them, and returns when that has been done. */
    public void send(String name, int number) {
        receiver.received(name, number);
    }

    /** Whether somebody takes them. */
    public boolean redirected() {
        return receiver != null;
    }

    /** With which exit code the process would have ended at once; null if it would not. */
    @Nullable
    public Integer halted() {
        return halted;
    }

    @Override
    public void redirect(Receiver to) {
        receiver = to;
    }

    @Override
    public void halt(int exitCode) {
        halted = exitCode;
    }
}
