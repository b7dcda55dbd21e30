package dev.banyan.overlay.group;

import dev.banyan.overlay.fetch.FetchResources;
import dev.banyan.overlay.group.core.GroupCore;
import dev.banyan.overlay.hook.Hooks;
import dev.banyan.overlay.link.LinkService;
import dev.banyan.overlay.transfers.TransferFactory;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Rank;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * What a node lends to each of its groups.
 *
 * @param self this node, as it is known in the group
 * @param transferNumbers numbers the transfers of this life of the node
 * @param publisherNumbers numbers its publishers
 * @param hooks run the operator's program for what arrives
 * @param treeListener hears of every change of a group's tree at this node, on an actor's thread; must not block
 * @param founder whether this node has no seeds and joins for the first time, so that nobody can be older
 */
public record GroupHost(
        NodeId self,
        String dataAddress,
        LinkService links,
        TransferFactory transfers,
        FetchResources origins,
        GroupSettings settings,
        AtomicLong transferNumbers,
        AtomicInteger publisherNumbers,
        Hooks hooks,
        BiConsumer<String, TreeEvent> treeListener,
        boolean founder,
        LongSupplier nanoClock) {
    /** This node as its groups know it. */
    Member member() {
        Rank rank = new Rank(settings.rootPreference(), self.incarnation(), self);
        return new Member(self, rank, settings.fanOut(), dataAddress);
    }

    /** Settings of the cores of its groups. */
    GroupCore.Settings coreSettings() {
        return new GroupCore.Settings(
                settings.directory(),
                transfers.coreSettings(),
                settings.live(),
                settings.state(),
                settings.leaveTimeout());
    }
}
