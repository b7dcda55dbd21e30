package dev.banyan.overlay.group;

import dev.banyan.overlay.engine.state.core.StateActions;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.net.route.PacketListener;

/** The callbacks through which a {@link GroupSession} reaches transfers, replicated state and the receivers of packets. */
public interface GroupFeatures {
    /** Creates the features anew each time the node joins the group. */
    @FunctionalInterface
    interface Factory<F extends GroupFeatures> {
        /** The group is still being constructed, so use only its name, its host and {@code ended}. */
        F create(GroupContext group, StateLinks links);
    }

    /** Sends the messages of the state protocol over tree links. On the event loop. */
    @FunctionalInterface
    interface StateLinks {
        void send(int link, StateMessage message);
    }

    TransferFeature transfers();

    /** Receives changes of replicated state, queries and responses. */
    StateActions state();

    /** Receives the packets for this member. */
    PacketListener packets();
}
