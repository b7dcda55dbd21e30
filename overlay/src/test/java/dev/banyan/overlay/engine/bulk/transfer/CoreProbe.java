package dev.banyan.overlay.engine.bulk.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Drives one core by hand: short calls in, effects of a kind out. */
final class CoreProbe {
    static final TransferHeader HEADER = Fixtures.header(Fixtures.node("s"), 300L * Fixtures.CHUNK);
    static final int PAGES = HEADER.pageCount();
    static final int UP = 1;
    static final int OTHER = 2;
    static final int DOWN = 3;

    final TransferCore core;
    final CoreInspection inside;
    private final TransferHeader header;
    final List<TransferEffect> last = new ArrayList<>();
    /** The stripes that each link was asked to push, by the last word on it. */
    private final TreeMap<Integer, StripeSet> pushed = new TreeMap<>();

    long nowNanos;

    CoreProbe(TransferCore core) {
        this.core = core;
        this.inside = new CoreInspection(core);
        this.header = core.header();
        told(core.tick(nowNanos));
    }

    /** A receiver of a file that is dealt to stripes, learnt from "p". */
    static CoreProbe striped(int stripes, TransferSettings settings) {
        return receiver(Fixtures.header(HEADER.source(), HEADER.fileBytes(), stripes), settings);
    }

    /** As {@link #striped}, as one of so many recipients. */
    static CoreProbe oneOf(int recipients, int stripes) {
        TransferHeader header = Fixtures.header(HEADER.source(), HEADER.fileBytes(), stripes);
        return new CoreProbe(
                        TransferCore.recovering(header, Fixtures.settings(), Optional.of(header.source()), recipients))
                .recovered(Bitmap.none(300), Bitmap.none(PAGES));
    }

    static CoreProbe receiver() {
        return receiver(Fixtures.settings());
    }

    static CoreProbe receiver(TransferSettings settings) {
        return receiver(HEADER, settings);
    }

    private static CoreProbe receiver(TransferHeader header, TransferSettings settings) {
        return recovering(header, settings).recovered(Bitmap.none(300), Bitmap.none(PAGES));
    }

    /** A receiver that does not know yet what it has of the file. */
    static CoreProbe recovering() {
        return recovering(HEADER, Fixtures.settings());
    }

    private static CoreProbe recovering(TransferHeader header, TransferSettings settings) {
        return new CoreProbe(TransferCore.recovering(header, settings, Optional.of(Fixtures.node("p")), 1));
    }

    static TransferSettings window(long bytes) {
        TransferSettings d = Fixtures.settings();
        return new TransferSettings(
                bytes,
                d.largeWindowBytesMax(),
                d.upstreamIdle(),
                d.requestTimeout(),
                d.pagesAhead(),
                d.linkLimit(),
                d.endGameChunks(),
                d.planPatience(),
                d.comparePatience(),
                d.sourceCopiesMax());
    }

    static Bitmap map(int... chunks) {
        BitSet bits = new BitSet();
        IntStream.of(chunks).forEach(bits::set);
        return Bitmap.of(300, bits);
    }

    CoreProbe in(TransferCore.Call call) {
        return told(call.on(core, nowNanos));
    }

    private CoreProbe told(List<TransferEffect> effects) {
        last.clear();
        last.addAll(effects);
        for (TransferEffect effect : effects) {
            if (effect instanceof TransferEffect.SendFrame sent
                    && sent.frame() instanceof BulkFrame.Upstream upstream) {
                pushed.put(sent.link(), upstream.stripes());
            } else if (effect instanceof TransferEffect.CloseLink close) {
                pushed.remove(close.link());
            }
        }
        return this;
    }

    /** The one link that was asked to push the stripe, if there is one. */
    OptionalInt upstreamLink(int stripe) {
        List<Integer> links = pushed.keySet().stream()
                .filter(link -> pushed.get(link).has(stripe))
                .toList();
        assertThat(links).as("upstreams of stripe %d", stripe).hasSizeLessThan(2);
        return links.isEmpty() ? OptionalInt.empty() : OptionalInt.of(links.get(0));
    }

    CoreProbe after(long millis) {
        nowNanos += millis * Fixtures.MILLI;
        return told(core.tick(nowNanos));
    }

    CoreProbe linkOpened(int link, NodeId peer, LinkRole role) {
        return told(core.linkOpened(nowNanos, link, peer, role, false));
    }

    CoreProbe linkClosed(int link) {
        pushed.remove(link);
        return told(core.linkClosed(nowNanos, link));
    }

    CoreProbe linkSuspected(int link, boolean suspected) {
        return told(core.linkSuspected(nowNanos, link, suspected));
    }

    CoreProbe frame(int link, BulkFrame frame) {
        return told(core.frameReceived(nowNanos, link, frame));
    }

    /** Opens a link whose peer says what it has, with all pages. */
    CoreProbe open(int link, String peer, LinkRole role, Bitmap has) {
        return linkOpened(link, Fixtures.node(peer), role)
                .frame(link, new BulkFrame.HaveMap(has, Bitmap.all(PAGES), false));
    }

    CoreProbe openParent(Bitmap has) {
        return open(UP, "p", LinkRole.PARENT, has);
    }

    /** Opens a link to a child that takes this node as its upstream and grants plenty. */
    CoreProbe openChild(int link, Bitmap has) {
        return linkOpened(link, Fixtures.node("c" + link), LinkRole.CHILD)
                .frame(link, new BulkFrame.HaveMap(has, Bitmap.none(PAGES), false))
                .frame(link, new BulkFrame.Upstream(new StripeSet(1, 1)))
                .frame(link, new BulkFrame.Grant(1 << 28));
    }

    /** The plan names a parent for each stripe. */
    CoreProbe planned(String... parents) {
        return told(core.setPlannedParents(
                nowNanos,
                Stream.of(parents).map(name -> Optional.of(Fixtures.node(name))).toList()));
    }

    CoreProbe sendDone(int link, int index) {
        return told(core.sendDone(nowNanos, link, index));
    }

    CoreProbe pages(int link) {
        for (int page = 0; page < PAGES; page++) {
            page(link, page);
        }
        return this;
    }

    CoreProbe page(int link, int page) {
        return told(core.pageReceived(nowNanos, link, page, header.pageBytes(page), -1 - page));
    }

    CoreProbe chunk(int link, int index) {
        return told(core.chunkReceived(nowNanos, link, index, header.chunkLength(index), index));
    }

    /** A chunk comes, is right and stored. */
    CoreProbe take(int link, int index) {
        return chunk(link, index).verified(index).stored(index);
    }

    CoreProbe verified(int index) {
        return told(core.chunkVerified(nowNanos, index));
    }

    CoreProbe rejected(int index) {
        return told(core.chunkRejected(nowNanos, index));
    }

    CoreProbe stored(int index) {
        return told(core.chunkStored(nowNanos, index));
    }

    CoreProbe recovered(Bitmap storedChunks, Bitmap pages) {
        return told(core.recovered(nowNanos, storedChunks, pages));
    }

    CoreProbe mayHave(Bitmap chunks) {
        return told(core.holdBackChunks(nowNanos, chunks));
    }

    CoreProbe chunksFound(Bitmap chunks) {
        return told(core.chunksFound(nowNanos, chunks));
    }

    CoreProbe storeFailed(String reason) {
        return told(core.storeFailed(nowNanos, reason));
    }

    CoreProbe finished() {
        return told(core.finished(nowNanos));
    }

    CoreProbe finishFailed(String reason) {
        return told(core.finishFailed(nowNanos, reason));
    }

    CoreProbe pageReady(int page) {
        return told(core.pageReady(nowNanos, page));
    }

    CoreProbe sourceFailed(String reason) {
        return told(core.sourceFailed(nowNanos, reason));
    }

    CoreProbe cancelled(String reason) {
        return told(core.cancelled(nowNanos, reason));
    }

    <T extends TransferEffect> List<T> effects(Class<T> kind) {
        return last.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    <T extends BulkFrame> List<T> frames(int link, Class<T> kind) {
        return effects(TransferEffect.SendFrame.class).stream()
                .filter(e -> e.link() == link)
                .map(TransferEffect.SendFrame::frame)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    List<Integer> sentChunks(int link) {
        return effects(TransferEffect.SendChunk.class).stream()
                .filter(e -> e.link() == link)
                .map(TransferEffect.SendChunk::index)
                .toList();
    }

    List<TransferEffect.CloseLink> closed() {
        return effects(TransferEffect.CloseLink.class);
    }
}
