package dev.banyan.overlay.net.baseline;

import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.overlay.net.link.LinkListener;
import dev.banyan.overlay.net.link.frame.Frame;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Refuses mail links to older nodes (before 0.3.0). Both older and later releases use protocol version 5, so a link of
 * that version is held back from its listener until the peer's response to a {@link Question} shows its release. Unlike
 * a test that dials the peer, this also works for edge nodes that accept no links. Confined to the mail links' event
 * loop.
 */
public final class MailScreen {
    /** The evidence that a frame gives about its sender's release. */
    public enum Evidence {
        /** The frame is not a response. */
        NONE,
        /** The response is the same in all releases. */
        UNCLEAR,
        /** Only an older node responds like this. */
        OLDER,
        /** No older node responds like this. */
        SUPPORTED
    }

    /** A request to which older nodes respond differently from supported ones. */
    public interface Question {
        /** Sends the request. */
        void ask(Link link);

        /** Returns what a frame shows about the peer's release. Does not consume the frame. */
        Evidence classify(Frame frame);
    }

    /** After this time the link is passed to its listener anyway. It is still closed if a late response reveals an older node. */
    private static final Duration HOLD_MAX = Duration.ofSeconds(3);

    /** The link is also passed on once this many frames are held. */
    static final int HELD_FRAMES_MAX = 64;

    private final EventLoop loop;
    private final Question question;
    private final Set<ScreenedLink> heldLinks = new LinkedHashSet<>();

    /** Creates the screen for the links that run on {@code loop}. */
    public MailScreen(EventLoop loop, Question question) {
        this.loop = loop;
        this.question = question;
    }

    /** Returns the listener to use for one link. To {@code listener}, a link to an older node looks like a refused dial. */
    public LinkListener wrap(LinkListener listener) {
        return new ScreenedLink(listener);
    }

    private record Hold(Link link, List<Frame> frames, Future<?> timeout) {}

    private final class ScreenedLink implements LinkListener {
        private final LinkListener listener;
        private boolean mayBeOlder;
        private @Nullable Hold hold;

        ScreenedLink(LinkListener listener) {
            this.listener = listener;
        }

        @Override
        public Optional<EventLoop> loop() {
            return Optional.of(loop);
        }

        @Override
        public void opened(Link link) {
            mayBeOlder = Baseline.needsTest(link.version());
            if (mayBeOlder) {
                hold = new Hold(
                        link,
                        new ArrayList<>(),
                        loop.schedule(this::passToListener, HOLD_MAX.toNanos(), TimeUnit.NANOSECONDS));
                heldLinks.add(this);
                question.ask(link);
            } else {
                listener.opened(link);
            }
        }

        @Override
        public void received(Link link, Frame frame) {
            Evidence evidence = mayBeOlder ? question.classify(frame) : Evidence.NONE;
            if (evidence == Evidence.OLDER) {
                frame.release();
                heldLinksToSamePeer(link).forEach(ScreenedLink::refuse);
                Baseline.refuse(link);
                return;
            }
            if (evidence != Evidence.NONE) {
                mayBeOlder = evidence == Evidence.UNCLEAR;
                heldLinksToSamePeer(link).forEach(ScreenedLink::passToListener);
            } else if (hold != null && hold.frames().size() == HELD_FRAMES_MAX) {
                passToListener();
            }
            if (hold == null) {
                listener.received(link, frame);
            } else {
                hold.frames().add(frame);
            }
        }

        /** Two nodes that dial each other at once have two links, and may respond on either. */
        private List<ScreenedLink> heldLinksToSamePeer(Link link) {
            return heldLinks.stream()
                    .filter(screened ->
                            screened.hold != null && screened.hold.link().peer().equals(link.peer()))
                    .toList();
        }

        private void passToListener() {
            endHold().ifPresent(ended -> {
                listener.opened(ended.link());
                ended.frames().forEach(frame -> listener.received(ended.link(), frame));
            });
        }

        private void refuse() {
            endHold().ifPresent(ended -> {
                ended.frames().forEach(Frame::release);
                Baseline.refuse(ended.link());
            });
        }

        private Optional<Hold> endHold() {
            Optional<Hold> ended = Optional.ofNullable(hold);
            hold = null;
            ended.ifPresent(was -> {
                was.timeout().cancel(false);
                heldLinks.remove(this);
            });
            return ended;
        }

        @Override
        public void closed(LinkEnd end) {
            // Deliver the held frames: a node that leaves might send its last mail and close without responding.
            if (hold != null && !hold.frames().isEmpty()) {
                passToListener();
            }
            endHold();
            listener.closed(end);
        }
    }
}
