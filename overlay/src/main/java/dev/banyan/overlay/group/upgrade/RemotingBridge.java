package dev.banyan.overlay.group.upgrade;

import dev.banyan.overlay.group.membership.CoreAddresses;
import dev.banyan.overlay.group.membership.CoreGroups;
import dev.banyan.overlay.group.membership.GroupAddress;
import dev.banyan.overlay.group.membership.GroupMail;
import dev.banyan.overlay.group.membership.core.CoreCluster;
import dev.banyan.tree.actor.TreeBuilder;
import dev.banyan.tree.actor.TreeMail;
import dev.banyan.tree.protocol.NodeId;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Exchanges control messages with the core nodes of 0.3.0, which are recognised by their missing link address. Remoting does
 * not authenticate a message's sender, so a message is accepted only in the name of such a node. Thread-safe.
 *
 * @param system supplies the cluster's current ActorSystem
 */
public record RemotingBridge(CoreAddresses addresses, CoreCluster cluster, Supplier<ActorSystem<?>> system)
        implements CoreGroups.Bridge {
    @Override
    public boolean trySend(String group, TreeMail mail) {
        NodeId to = mail.to();
        if (!addresses.statesNoLinkAddress(to)) {
            return false;
        }
        ActorSystem<?> current = system.get();
        String path = GroupAddress.path(current.name(), to.address(), GroupAddress.sessionName(group, to));
        current.classicSystem().actorSelection(path).tell(mail, null);
        return true;
    }

    @Override
    public Behavior<TreeBuilder.Command> receiver(NodeId self, GroupMail.Inbox inbox) {
        return Behaviors.receiveMessage(command -> {
            if (command instanceof TreeMail mail
                    && mail.to().equals(self)
                    && addresses.statesNoLinkAddress(mail.from())
                    && !cluster.isOutdatedMember(mail.from().address())) {
                inbox.mail(mail);
            }
            return Behaviors.same();
        });
    }
}
