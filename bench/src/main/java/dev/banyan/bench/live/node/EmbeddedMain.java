package dev.banyan.bench.live.node;

import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.server.cli.LogLevel;
import java.util.List;

/** An application with a Banyan node that is a member of a group. */
public final class EmbeddedMain {
    private EmbeddedMain() {}

    /**
     * Runs an embedded node until the process is stopped.
     *
     * @param args the node's name and, except for the first node, the control address of the first one
     */
    public static void main(String[] args) throws InterruptedException {
        LogLevel.warn.apply();
        Overlay node = Overlay.start(
                OverlaySettings.load().withName(args[0]).withSeeds(List.of(args).subList(1, args.length)));
        node.join("main").toCompletableFuture().join();
        LibraryMember.announceAndIdle(node.controlAddress());
    }
}
