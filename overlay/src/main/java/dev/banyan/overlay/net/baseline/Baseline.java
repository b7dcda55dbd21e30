package dev.banyan.overlay.net.baseline;

import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.overlay.net.link.LinkListener;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.tree.protocol.WireVersions;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** Recognises and refuses <em>older nodes</em>, which run a release before 0.3.0, the oldest supported one. Thread-safe. */
public final class Baseline {
    /** The protocol version that 0.3.0 shares with older nodes. */
    private static final int SHARED_VERSION = 5;

    /** An older core node cannot be told why it is refused. Given these versions, it reports that it is too old. */
    public static final WireVersions VERSIONS_FOR_OLDER_NODES =
            new WireVersions(SHARED_VERSION + 1, WireVersions.OWN.newest());

    private static final Pattern OLDER_RELEASE = Pattern.compile("0\\.[0-2]\\.0(-.*)?");

    private Baseline() {}

    /** Whether a peer whose newest protocol version is this one may be an older node, and so must be tested. */
    public static boolean needsTest(int protocolVersion) {
        return protocolVersion == SHARED_VERSION;
    }

    /** Whether a member of the cluster is an older node, given its newest protocol version and Pekko's {@code app-version}. */
    public static boolean isOlderMember(int protocolVersion, String release) {
        return protocolVersion < SHARED_VERSION
                || (needsTest(protocolVersion) && OLDER_RELEASE.matcher(release).matches());
    }

    /** Returns the message for the operators of both nodes; {@code node} describes the older one. */
    public static String refusalMessage(String node) {
        return node + " runs a Banyan version before 0.3.0: " + WireVersions.UPGRADE_ADVICE;
    }

    /** Closes a link to an older node. The node is sent the {@link #refusalMessage}, now and at its further handshakes. */
    public static void refuse(Link link) {
        link.closeWithError(
                LinkReason.VERSION_MISMATCH,
                refusalMessage(link.peer().name() + " at " + link.peer().displayAddress()));
    }

    /**
     * Tests a core node with a dial-back (a link that only tests reachability). Release 0.3.0 refuses that link, and an
     * older node accepts it as an ordinary mail link.
     *
     * @param controlAddress identifies the node, in case another one listens at {@code linkAddress}
     * @return completes on an event loop, within the timeouts of a dial; false if the node cannot be reached
     */
    public static CompletionStage<Boolean> isOlderCoreNode(
            LinkService links, InetSocketAddress linkAddress, String controlAddress) {
        CompletableFuture<Boolean> older = new CompletableFuture<>();
        links.dial(
                linkAddress, LinkKind.Mail.ANY_NODE, LinkKind.Mail.DIAL_BACK, new LinkKind.Mail(), new LinkListener() {
                    @Override
                    public void opened(Link link) {
                        older.complete(link.peer().address().equals(controlAddress));
                        link.close("the test is complete");
                    }

                    @Override
                    public void received(Link link, Frame frame) {
                        frame.release();
                    }

                    @Override
                    public void closed(LinkEnd end) {
                        older.complete(false);
                    }
                });
        return older;
    }
}
