package dev.banyan.tree.member;

import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Runs one member's tree builder. If a contact uses a different builder, this class emits one
 * {@link TreeEvent.ForeignBuilder} event, and notifies the contact, unless the contact reported the mismatch.
 */
public final class BuilderCore implements TreeProtocol {
    private final BuilderProtocol protocol;
    private final TreeProtocol builder;
    private List<NodeId> contacts = List.of();
    /** The contacts that are known to use a different protocol. */
    private final TreeSet<NodeId> foreignContacts = new TreeSet<>();

    private long foreignMessageCount;

    /** While this member is behind NAT, its builder is suspended, so that other builders do not offer it as a parent. */
    private boolean behindNat;

    /** The builder's wake-up time, cached because computing it takes longer than handling a message. */
    private long wakeNanos = NEVER;

    /** Wraps a builder that implements the given protocol. */
    public BuilderCore(BuilderProtocol protocol, TreeProtocol builder) {
        this.protocol = protocol;
        this.builder = builder;
    }

    /** Returns the number of messages that were dropped because they belong to another builder protocol. */
    public long foreignMessages() {
        return foreignMessageCount;
    }

    @Override
    public List<Effect> handle(long nowNanos, Input input) {
        if (input instanceof Input.NatTested tested) {
            return natTested(nowNanos, !tested.publicAddress().isEmpty());
        }
        if (input instanceof Input.Received received) {
            return received(nowNanos, received);
        }
        if (input instanceof Input.RttMeasured measured && !measured.peer().isDialable()) {
            return List.of();
        }
        if (input instanceof Input.ContactsChanged changed) {
            contacts = changed.oldestFirst();
            if (!foreignContacts.isEmpty()) {
                foreignContacts.retainAll(new TreeSet<>(contacts));
            }
        }
        return passToBuilder(nowNanos, input);
    }

    private List<Effect> natTested(long nowNanos, boolean nowBehindNat) {
        boolean resumes = behindNat && !nowBehindNat && !contacts.isEmpty();
        behindNat = nowBehindNat;
        return resumes ? passToBuilder(nowNanos, new Input.ContactsChanged(contacts)) : List.of();
    }

    private List<Effect> passToBuilder(long nowNanos, Input input) {
        if (behindNat && !(input instanceof Input.IdleChanged)) {
            return List.of();
        }
        List<Effect> effects = builder.handle(nowNanos, input);
        wakeNanos = builder.nextWakeNanos();
        return effects;
    }

    private List<Effect> received(long nowNanos, Input.Received received) {
        if (protocol.ownsMessage(received.message())) {
            return passToBuilder(nowNanos, received);
        }
        NodeId from = received.from();
        if (received.message() instanceof MemberMessage.BuiltBy builtBy) {
            Optional<BuilderProtocol> named = BuilderProtocol.named(builtBy.protocol());
            return named.isPresent() && named.get() != protocol && addForeign(from)
                    ? List.of(foreignBuilderEvent(from, named.get()))
                    : List.of();
        }
        Optional<BuilderProtocol> theirs = BuilderProtocol.of(received.message());
        if (theirs.isEmpty()) {
            return passToBuilder(nowNanos, received);
        }
        foreignMessageCount++;
        return addForeign(from)
                ? List.of(
                        foreignBuilderEvent(from, theirs.get()),
                        new Effect.Send(from, new MemberMessage.BuiltBy(protocol.settingName())))
                : List.of();
    }

    /**
     * Records a contact with a different protocol, and returns whether it was not recorded before. Senders that are not
     * contacts are ignored, which bounds the set. If such a sender later becomes a contact, its next message records
     * it.
     */
    private boolean addForeign(NodeId from) {
        return contacts.contains(from) && foreignContacts.add(from);
    }

    private Effect foreignBuilderEvent(NodeId from, BuilderProtocol theirs) {
        return new Effect.Emit(new TreeEvent.ForeignBuilder(from, protocol.settingName(), theirs.settingName()));
    }

    @Override
    public long nextWakeNanos() {
        return behindNat ? NEVER : wakeNanos;
    }
}
