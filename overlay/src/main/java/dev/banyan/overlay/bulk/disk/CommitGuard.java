package dev.banyan.overlay.bulk.disk;

import java.io.IOException;

/** Decides whether the file of one transfer may take its name. Blocking; a thread of the disk pool. */
public interface CommitGuard {
    /** Admits every file. */
    CommitGuard ALWAYS = new CommitGuard() {
        @Override
        public void require() {}

        @Override
        public void commit(boolean wasThere, Step step) throws IOException {
            step.run();
        }
    };

    /** Gives the file its name. */
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    /** Called before the copy is opened; throws if the file will not be admitted. */
    void require() throws StoreException;

    /**
     * Runs the step if the file is still admitted, while no other transfer gives a file that name.
     *
     * @param wasThere whether the file that has the name proved identical and stays
     */
    void commit(boolean wasThere, Step step) throws IOException;
}
