package dev.banyan.overlay.engine.bulk.disk;

import java.io.IOException;

/** Decides whether a transfer's received file may be committed (given its final path). Called on the disk pool, and may block. */
public interface CommitGuard {
    CommitGuard ALWAYS = new CommitGuard() {
        @Override
        public void checkAllowed() {}

        @Override
        public void commit(boolean keepsExisting, Step step) throws IOException {
            step.run();
        }
    };

    /** The action that commits the file. */
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    /** Throws if it is already known that the file may not be committed. Called before the temporary file is opened. */
    void checkAllowed() throws StoreException;

    /**
     * Runs the step if the file may still be committed, and throws otherwise. No other transfer commits a file of that
     * name meanwhile.
     *
     * @param keepsExisting whether a file that is already stored under the final name has the incoming content, so that the
     *     step keeps that file instead of replacing it
     */
    void commit(boolean keepsExisting, Step step) throws IOException;
}
