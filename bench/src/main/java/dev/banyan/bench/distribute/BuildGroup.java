package dev.banyan.bench.distribute;

/** Running Banyan nodes that receive successive builds from host 0. Failures throw a {@code BenchException}. */
interface BuildGroup {
    /** Distributes a build, and returns the patch figures once the source knows that all members have the build. */
    RebuiltReport.Patch deliver(AppBuild build);

    /** Compares each member's copy with the build. */
    void verify(AppBuild build);

    /** Returns the bytes of file data that a host has received from other sites so far. */
    long crossSiteBytes(int host);
}
