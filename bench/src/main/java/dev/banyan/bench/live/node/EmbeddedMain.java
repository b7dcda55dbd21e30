package dev.banyan.bench.live.node;

import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.server.cli.LogLevel;
import java.util.List;

/** A minimal application that embeds a Banyan node and joins a group, so that its cost can be measured. */
public final class EmbeddedMain {
    private EmbeddedMain() {}

    /**
     * Runs an embedded node until the process is stopped.
     *
     * @param args the node's name, followed by its seed: the first node's control address. The first node has no seed
     */
    public static void main(String[] args) throws InterruptedException {
        LogLevel.warn.apply();
        Overlay node = Overlay.start(
                OverlaySettings.load().withName(args[0]).withSeeds(List.of(args).subList(1, args.length)));
        node.join("main").toCompletableFuture().join();
        LibraryMember.announceAndIdle(node.controlAddress());
    }
}
