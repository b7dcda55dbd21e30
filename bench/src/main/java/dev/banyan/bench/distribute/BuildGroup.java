package dev.banyan.bench.distribute;

/** A group of nodes to which host 0 sends successive builds. Methods throw {@code BenchException} on failure. */
interface BuildGroup {
    /** Sends a build, waits until host 0 knows that all members have it, and returns the patch's size and savings. */
    RebuiltReport.Patch deliver(AppBuild build);

    /** Compares each member's copy with the build. */
    void verify(AppBuild build);

    /** Returns the bytes of file data that a host has received from other sites so far. */
    long crossSiteBytes(int host);
}
