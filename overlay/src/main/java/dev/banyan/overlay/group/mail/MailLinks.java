package dev.banyan.overlay.group.mail;

import dev.banyan.overlay.group.mail.core.MailPool;
import dev.banyan.overlay.group.seed.core.SeedMessage;
import dev.banyan.overlay.net.baseline.MailScreen;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.overlay.net.link.LinkListener;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.net.link.OfferedLink;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.pacing.Alarm;
import dev.banyan.tree.actor.UnknownKindException;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link MailPool} on real mail links, which carry the control messages. All mail links share one
 * file-transfer event loop, so that control traffic and its TLS handshakes never delay tree links. Methods run on that
 * loop unless noted.
 */
final class MailLinks {
    /** Receives the input of the links, on the loop. */
    interface Receiver {
        /**
         * Processes a frame.
         *
         * @return whether this release of Banyan knows the frame's type
         * @throws IOException if the frame is malformed
         */
        boolean received(Link link, int type, byte[] payload) throws IOException;

        /** A dial has succeeded, and the messages that waited for it have been written. */
        void connected(NodeId peer);

        /** A dial to an address, rather than to a known node, has failed. */
        void unreachable(String address, LinkEnd end);
    }

    private static final Logger LOG = LoggerFactory.getLogger(MailLinks.class);

    private final LinkService service;
    private final EventLoop loop;
    private final LongSupplier clock;
    private final Receiver receiver;
    private final MailPool<MailCodec.Encoded> pool;
    private final Alarm wakeAlarm;
    private final MailScreen releaseScreen;
    private final Map<Integer, Link> openLinks = new HashMap<>();
    private boolean oversizeLogged;
    private boolean stopped;

    /** @param limit maximum number of links */
    MailLinks(LinkService service, int limit, LongSupplier clock, Receiver receiver) {
        this.service = service;
        this.loop = service.randomFileLoop();
        this.clock = clock;
        this.receiver = receiver;
        this.pool = new MailPool<>(limit, new SplittableRandom(), new PoolActions());
        this.wakeAlarm = new Alarm(loop, clock, this::tick);
        this.releaseScreen = new MailScreen(loop, new ReleaseCheck());
    }

    /** May be called on any thread. */
    EventLoop loop() {
        return loop;
    }

    /** Queues a task on the loop, or drops it if the loop has stopped. May be called on any thread. */
    void later(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("the event loop of the mail links has stopped");
        }
    }

    /** See {@link MailPool#send(long, NodeId, Supplier, Object)}. */
    void send(NodeId to, Supplier<Optional<String>> address, MailCodec.Encoded frame) {
        pool.send(clock.getAsLong(), to, address, frame);
        wakeAlarm.fireBy(pool.nextWakeNanos());
    }

    /** See {@link MailPool#send(long, String, Object)}. */
    void send(String address, MailCodec.Encoded frame) {
        pool.send(clock.getAsLong(), address, frame);
        wakeAlarm.fireBy(pool.nextWakeNanos());
    }

    /** Accepts or refuses a mail link that a peer has dialled. */
    void offered(OfferedLink offered) {
        OptionalInt linkNumber = pool.offered(clock.getAsLong(), offered.hello().from());
        if (linkNumber.isPresent()) {
            offered.accept(releaseScreen.wrap(new MailLinkListener(linkNumber.getAsInt(), Optional.empty())));
        } else {
            offered.refuse(LinkReason.BUSY, "all mail links are in use; retry later");
        }
    }

    /** Cancels the timer. The link service closes the links. */
    void stop() {
        stopped = true;
        wakeAlarm.cancel();
    }

    private void tick() {
        pool.tick(clock.getAsLong());
        wakeAlarm.fireBy(pool.nextWakeNanos());
    }

    private static void send(Link link, MailCodec.Encoded frame) {
        ByteBuf payload = Unpooled.wrappedBuffer(frame.payload());
        link.send(frame.type(), payload);
        payload.release();
    }

    /** Detects a release before 0.3.0, which responds to a {@link SeedMessage.Check} without {@code observedHost}. */
    private static final class ReleaseCheck implements MailScreen.Question {
        @Override
        public void ask(Link link) {
            // A search for seeds never uses sequence number 0, so it cannot mistake this response for its own.
            send(link, MailCodec.encode(new SeedMessage.Check(0)));
        }

        @Override
        public MailScreen.Evidence classify(Frame frame) {
            if (frame.type() != MailCodec.SEED) {
                return MailScreen.Evidence.NONE;
            }
            try {
                SeedMessage message = MailCodec.decodeSeedMessage(ByteBufUtil.getBytes(frame.payload()));
                if (message instanceof SeedMessage.Introduction response) {
                    return response.observedHost().isEmpty()
                            ? MailScreen.Evidence.OLDER
                            : MailScreen.Evidence.SUPPORTED;
                }
                return message instanceof SeedMessage.RetryLater
                        ? MailScreen.Evidence.UNCLEAR
                        : MailScreen.Evidence.NONE;
            } catch (IOException e) {
                // The link's listener reports the malformed frame.
                return MailScreen.Evidence.NONE;
            }
        }
    }

    private final class PoolActions implements MailPool.Actions<MailCodec.Encoded> {
        @Override
        public void dial(int linkNumber, String address, Optional<NodeId> peer) {
            MailLinkListener listener =
                    new MailLinkListener(linkNumber, peer.isEmpty() ? Optional.of(address) : Optional.empty());
            InetSocketAddress parsed;
            try {
                parsed = DataAddress.parse(address);
            } catch (IllegalArgumentException e) {
                listener.closed(new LinkEnd(LinkReason.CONNECT_FAILED, "invalid address", false));
                return;
            }
            service.dial(
                    parsed,
                    peer.orElse(LinkKind.Mail.ANY_NODE),
                    LinkKind.Mail.NO_GROUP,
                    new LinkKind.Mail(),
                    releaseScreen.wrap(listener));
        }

        @Override
        public void write(int linkNumber, MailCodec.Encoded frame) {
            Link to = openLinks.get(linkNumber);
            if (frame.payload().length > service.controlFrameLimit()) {
                logOversize(frame);
            } else if (to != null && to.writable()) {
                send(to, frame);
            }
        }

        private void logOversize(MailCodec.Encoded frame) {
            if (!oversizeLogged) {
                oversizeLogged = true;
                LOG.error(
                        "cannot send a control message: its {} bytes exceed the limit of {}; raise"
                                + " banyan.link.control-frame-limit on all nodes",
                        frame.payload().length,
                        service.controlFrameLimit());
            }
        }

        @Override
        public void close(int linkNumber, String reason) {
            Link closing = openLinks.remove(linkNumber);
            if (closing != null) {
                closing.close(reason);
            }
        }
    }

    /** The listener of one link. */
    private final class MailLinkListener implements LinkListener {
        private final int linkNumber;

        /** The dialled address, if the node there is unknown; empty once the link has opened. */
        private Optional<String> address;

        MailLinkListener(int linkNumber, Optional<String> address) {
            this.linkNumber = linkNumber;
            this.address = address;
        }

        @Override
        public Optional<EventLoop> loop() {
            return Optional.of(loop);
        }

        @Override
        public void opened(Link link) {
            address = Optional.empty();
            openLinks.put(linkNumber, link);
            pool.opened(clock.getAsLong(), linkNumber, link.peer());
            wakeAlarm.fireBy(pool.nextWakeNanos());
            if (link.dialled()) {
                receiver.connected(link.peer());
            }
        }

        @Override
        public void received(Link link, Frame frame) {
            byte[] payload = ByteBufUtil.getBytes(frame.payload());
            frame.release();
            pool.received(clock.getAsLong(), linkNumber);
            try {
                if (!receiver.received(link, frame.type(), payload)) {
                    link.countIgnoredMessage();
                }
            } catch (UnknownKindException e) {
                link.countIgnoredMessage();
            } catch (IOException e) {
                link.closeWithError(LinkReason.MALFORMED_FRAME, "mail link of " + link.peer() + ": " + e.getMessage());
            }
        }

        /**
         * Defers its work to the loop, because it can be called during a {@link MailPool} call or on another thread.
         */
        @Override
        public void closed(LinkEnd end) {
            later(() -> {
                openLinks.remove(linkNumber);
                if (stopped) {
                    return;
                }
                pool.closed(clock.getAsLong(), linkNumber);
                wakeAlarm.fireBy(pool.nextWakeNanos());
                address.ifPresent(dialledAddress -> receiver.unreachable(dialledAddress, end));
            });
        }
    }
}
