package dev.banyan.overlay.group;

import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.group.core.GroupActions;
import dev.banyan.overlay.group.membership.GroupMail;
import dev.banyan.tree.actor.TreeMail;
import dev.banyan.tree.config.Durations;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeMessage;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes the tree and link effects of a session's core. On the group's event loop. */
record GroupEffects(GroupSession<?> session, TreePorts ports, GroupMail control) implements GroupActions {
    private static final Logger LOG = LoggerFactory.getLogger(GroupEffects.class);

    @Override
    public void sendMail(NodeId to, TreeMessage message) {
        control.send(new TreeMail(session.host().self(), to, message));
    }

    @Override
    public void tellBuilder(Input input) {
        if (input instanceof Input.ContactsChanged contacts) {
            control.contactsChanged(contacts.oldestFirst());
        }
        session.tellBuilder(input);
    }

    @Override
    public void dial(int link, NodeId to, String dataAddress, long reservation, Optional<TreeMessage> request) {
        ports.dial(link, to, dataAddress, reservation, request);
    }

    @Override
    public void accept(int link, NodeId peer) {
        ports.accept(link, peer);
    }

    @Override
    public void refuse(NodeId peer, String reason) {
        ports.refuse(peer, reason);
    }

    @Override
    public void send(int link, TreeMessage message) {
        ports.withPort(link, port -> ports.frames().encode(message).ifPresent(port::send));
    }

    @Override
    public void send(int link, TransferMessage message) {
        TransferMessage traced = session.features().transfers().withTraceContext(message);
        ports.withPort(link, port -> port.backlog().send(traced));
    }

    @Override
    public void setKeepAliveInterval(int link, long keepAliveNanos) {
        ports.withPort(link, port -> port.setKeepAliveInterval(keepAliveNanos));
    }

    @Override
    public void close(int link, String reason) {
        ports.close(link, reason);
    }

    @Override
    public void treeChanged(TreeEvent event) {
        session.treeChanged(event);
    }

    @Override
    public void nameTaken(String reason) {
        session.host().giveUp().accept(reason);
    }

    @Override
    public void closePublishers() {
        session.runOnLoop(session.live()::closePublishers);
    }

    @Override
    public void publishersTimedOut() {
        LOG.warn(
                "{} leaves group {} although not all members acknowledged its messages within {}"
                        + " (banyan.live.leave-timeout)",
                session.host().self(),
                session.name(),
                Durations.format(session.host().settings().leaveTimeout()));
        session.runOnLoop(session.live()::failWaitingPublishers);
    }

    @Override
    public void resultsTimedOut(List<TransferId> unanswered) {
        LOG.warn(
                "{} leaves group {} although the sources of {} have not acknowledged its results"
                        + " (banyan.bulk.leave-timeout)",
                session.host().self(),
                session.name(),
                unanswered);
    }
}
