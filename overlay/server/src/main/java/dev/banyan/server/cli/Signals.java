package dev.banyan.server.cli;

/** Intercepts the termination signals of this process, and halts the process on request. */
public interface Signals {
    /** Handles signals. Each is delivered on its own thread. */
    interface Receiver {
        /** Handles a signal, such as {@code SIGTERM} with the number 15. */
        void received(String name, int number);
    }

    /** From now on, SIGINT, SIGTERM and SIGHUP are passed to the receiver and do not terminate the process. */
    void redirect(Receiver receiver);

    /** Terminates the process immediately, without running shutdown hooks. */
    void halt(int exitCode);
}
