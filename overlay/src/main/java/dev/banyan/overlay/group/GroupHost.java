package dev.banyan.overlay.group;

import dev.banyan.overlay.engine.bulk.transfer.TransferSettings;
import dev.banyan.overlay.group.core.GroupCore;
import dev.banyan.overlay.group.status.BuildVersion;
import dev.banyan.overlay.net.actor.NodeActors;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.tree.protocol.Connectivity;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Rank;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The node's identity and resources for one session, which is one incarnation of the node in a group.
 *
 * @param self this node, with the incarnation of the session
 * @param dataAddress where the node accepts links, {@code host:port}
 * @param publisherNumbers the counter that numbers the node's publishers
 * @param giveUp stops the node, for the given reason; must not block
 * @param seeded tells whether this node currently has a seed other than itself
 * @param soleCoreNode tells whether this node is the only member of its cluster
 * @param joiningCluster tells whether this is a core node that has been in its cluster for less than the settle time
 * @param starved tells whether this node is persistently short of CPU time; on a core node, also true if a tree
 *     neighbour is
 */
public record GroupHost(
        NodeId self,
        String dataAddress,
        LinkService links,
        NodeActors actors,
        GroupSettings settings,
        TransferSettings transferSettings,
        AtomicInteger publisherNumbers,

        Consumer<String> giveUp,

        BooleanSupplier seeded,
        BooleanSupplier soleCoreNode,
        BooleanSupplier joiningCluster,
        LongSupplier nanoClock,
        BooleanSupplier starved,
        MessageSignatures signatures) {

    /** Whether only this machine can dial the node. False for a node that only dials out, whose address is irrelevant. */
    public boolean isOnLoopback() {
        return self.isDialable() && dataAddress.matches("(127\\.[0-9.]+|localhost|\\[[0:]+1\\]):[0-9]+");
    }

    /** This node as a member of the tree. */
    Member member() {
        Rank rank = Rank.of(settings.rootPreference(), settings.fanOut(), self.incarnation(), self);
        return new Member(self, rank, settings.fanOut(), dataAddress)
                .withSite(settings.siteLabel().of(settings.labels()))
                .withConnectivity(new Connectivity("", settings.metered()));
    }

    GroupCore.Settings coreSettings() {
        return new GroupCore.Settings(
                settings.coordinator(),
                transferSettings,
                settings.live(),
                settings.state(),
                settings.siteLabel(),
                settings.leaveTimeout(),
                BuildVersion.get());
    }
}
