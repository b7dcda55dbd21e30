package dev.banyan.overlay.net.admission;

import com.typesafe.config.Config;
import java.util.Optional;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.ProducesMessageQueue;
import org.apache.pekko.dispatch.UnboundedMailbox;
import org.apache.pekko.io.Tcp;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The mailbox of Pekko's TCP manager: diverts the request to bind a port that has a {@link PortGate} to a
 * {@link GatedListener}, and adds {@link KeepAlive} to outgoing connections.
 *
 * <p>Artery accepts any number of connections, allocates some 200 kB for each and never times one out, and it offers no
 * hook to change that. A proxy in front of Artery would not suffice, because local users could still connect to
 * Artery's own port. Artery's request to the TCP manager is the one place where public Pekko interfaces allow
 * interception. Public for use in banyan-pekko.conf.
 */
public final class GateMailbox implements MailboxType, ProducesMessageQueue<UnboundedMailbox.MessageQueue> {
    /** Called by Pekko by reflection. */
    public GateMailbox(ActorSystem.Settings settings, Config config) {}

    @Override
    public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
        return new Queue((ExtendedActorSystem) system.get());
    }

    @SuppressWarnings("serial") // a mailbox is never serialized
    private static final class Queue extends UnboundedMailbox.MessageQueue {
        private final ExtendedActorSystem system;
        private int listenerCount;

        Queue(ExtendedActorSystem system) {
            this.system = system;
        }

        @Override
        public void enqueue(ActorRef manager, Envelope envelope) {
            if (envelope.message() instanceof Tcp.Connect connect) {
                super.enqueue(manager, envelope.copy(withKeepAlive(connect), envelope.sender()));
            } else if (!(envelope.message() instanceof Tcp.Bind bind && divert(bind, manager))) {
                super.enqueue(manager, envelope);
            }
        }

        private static Tcp.Connect withKeepAlive(Tcp.Connect connect) {
            return new Tcp.Connect(
                    connect.remoteAddress(),
                    connect.localAddress(),
                    KeepAlive.addedTo(connect.options()),
                    connect.timeout(),
                    connect.pullMode());
        }

        /** Starts a {@link GatedListener} and returns true, unless the port has no gate or already has a listener. */
        private synchronized boolean divert(Tcp.Bind bind, ActorRef manager) {
            Optional<PortGate> unattached = gateOf(bind).filter(gate -> !gate.isAttached());
            unattached.ifPresent(gate -> gate.attach(
                    system.systemActorOf(GatedListener.props(gate, bind, manager), "gate-" + listenerCount++)));
            return unattached.isPresent();
        }

        private Optional<PortGate> gateOf(Tcp.Bind bind) {
            for (Object option : CollectionConverters.asJava(bind.options())) {
                if (option instanceof PortGate gate) {
                    return Optional.of(gate);
                }
            }
            return system.settings().setup().get(ControlGate.class).map(ControlGate::gate);
        }
    }
}
