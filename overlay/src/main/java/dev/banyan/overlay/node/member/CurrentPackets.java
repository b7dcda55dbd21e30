package dev.banyan.overlay.node.member;

import dev.banyan.overlay.group.GroupSession;
import dev.banyan.overlay.net.route.Destination;
import dev.banyan.overlay.net.route.PacketSender;
import java.util.function.Supplier;

/** Delegates to a group's current {@link GroupSession}, so that durable topics can send after the session is replaced. Thread-safe. */
record CurrentPackets(Supplier<GroupSession<?>> current, int payloadBytesMax) implements PacketSender {
    @Override
    public void send(Destination to, byte[] payload, boolean bulk) {
        current.get().send(to, payload, bulk);
    }
}
