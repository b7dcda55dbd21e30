package dev.banyan.bench.demo;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.TransferStatus;
import java.nio.file.Path;
import java.util.Optional;

/** A node of the demo that has joined the group. */
final class DemoNode {
    private final Location location;
    private final Overlay overlay;
    private final Group group;
    private final Path directory;
    private volatile boolean killed;

    /** @param directory the directory for received files */
    DemoNode(Location location, Overlay overlay, Group group, Path directory) {
        this.location = location;
        this.overlay = overlay;
        this.group = group;
        this.directory = directory;
    }

    Location location() {
        return location;
    }

    /** Returns the node's name in the cluster. */
    String name() {
        return location.node();
    }

    /** Returns the city name that stands for the node in the demo's output. */
    String city() {
        return location.label();
    }

    Group group() {
        return group;
    }

    Path directory() {
        return directory;
    }

    boolean alive() {
        return !killed;
    }

    /** Makes {@link #alive} return false at once. The caller then calls {@link #crash}, which takes a while. */
    void markKilled() {
        killed = true;
    }

    /** Stops the node without notifying its peers. Blocks until it has stopped. */
    void crash() {
        overlay.crash();
    }

    /** Returns the status of a transfer at this node; empty if the node does not know the transfer yet. */
    Optional<TransferStatus> statusOf(String transferId) {
        return group.transfers().stream()
                .filter(status -> status.id().equals(transferId))
                .findFirst();
    }
}
