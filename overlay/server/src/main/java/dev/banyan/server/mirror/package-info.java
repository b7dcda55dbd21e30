/**
 * A pull-through registry mirror for the container clients on this machine. In: OCI distribution requests from containerd, Docker, podman
 * and others. Out: manifests and blobs from the group where possible, and otherwise the registry's own response. Must not be here: the
 * choice of the member that downloads.
 */
@org.jspecify.annotations.NullMarked
package dev.banyan.server.mirror;
