package dev.banyan.bench.chaos.check;

/** The guarantees that a chaos run checks, named by the IDs that the manual's list of guarantees uses. */
public enum Promise {
    F1("A received file or directory is never partial or corrupt"),
    F2("A member that is reported as verified has the version, also after a crash or power loss"),
    F3("An earlier send never replaces a later one"),
    F4("A member applies each transfer once"),
    F5("A transfer that is on offer reaches every member"),
    H1("The hook runs at least once for the newest version"),
    H2("Hook runs of one name are not reordered"),
    D1("A member runs only versions that were deployed to it"),
    D2("A member that is reported as current runs the version"),
    D3("All members converge on one deployment"),
    D4("A rollout starts with its canaries, and keeps to its batch limit and its health gate"),
    G1("A download returns the origin's current content, or fails"),
    G2("Cached content survives a restart and an upgrade"),
    I1("A pull returns an image that was pushed, or fails"),
    I2("A member that is reported as ready serves the push or a later one"),
    I3("All members converge on the newest push"),
    T1("A subscription receives each publisher's messages unchanged, in order and at most once"),
    T2("A subscription receives every message in time, or a notice of a loss that a fault explains"),
    T3("An acknowledgement counts only members that the message has reached"),
    T4("A message with a stored acknowledgement can be replayed"),
    T5("A durable name receives every stored message at least once"),
    T6("A replay delivers a stored message before all that were published after its acknowledgement"),
    S1("A replica holds only written values, and never returns to an older one"),
    S2("All replicas converge on the newest values"),
    Q1("A query returns each member's own response, and runs each responder at most once"),
    M1("After the faults, all nodes are healthy and in one tree"),
    M2("A node exits only when it is told to, and starts again after any fault"),
    M3("A revocation reaches every node, and the revoked node receives nothing more"),
    M4("A send does not report a member as gone because a link is slow"),
    X1("An exit code agrees with the command's report"),
    L1("Every feature makes progress, and works again after the faults"),
    R1("A node's memory, threads, descriptors and disk use level off");

    private final String text;

    Promise(String text) {
        this.text = text;
    }

    /** Returns the promise in one line. */
    public String text() {
        return text;
    }
}
