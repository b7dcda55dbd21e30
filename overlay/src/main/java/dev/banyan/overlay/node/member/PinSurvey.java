package dev.banyan.overlay.node.member;

import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.files.fetch.cache.Pins;
import dev.banyan.overlay.files.fetch.cache.Pins.Listing;
import dev.banyan.overlay.files.fetch.cache.Pins.Pin;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Changes and lists the {@link Pins} of members, which protect cached files from eviction, and responds to the queries
 * that change or list this node's pins. Any member may change pins, just as any member may preload files. Thread-safe;
 * no method blocks.
 */
public final class PinSurvey {
    static final String PREFIX = QueryService.RESERVED_PREFIX + "pin-";

    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** The next three constants keep a query and a response within the default {@code banyan.state.value-limit}. */
    private static final int PAGE_ENTRIES = 128;

    private static final int LISTING_BYTES = 12_000;
    private static final int SUMMARY_OVERHEAD_BYTES = 80;

    /**
     * The maximum number of partly received pins. Beyond this number, or beyond {@link Pins#ENTRIES_MAX} entries in
     * total, the oldest such pin is dropped, and its next page is refused.
     */
    private static final int PARTIAL_PINS_MAX = 16;

    /** Consecutive entries of a pin (a named set of files), from {@code offset}, out of {@code count} in total. */
    record Page(long id, int offset, int count, Pin part, boolean extend, boolean dryRun) {}

    /**
     * The response to a page. A refusal is not thrown, because older nodes drop a failure's reason when relaying it.
     *
     * @param refusal empty if the page is accepted
     * @param percent the pinned share of the cache; 0 before the last page
     */
    record Reply(String refusal, int percent) {}

    private final Supplier<Optional<Pins>> ownPins;
    private final Questions<Page, Reply> pinQueries;
    private final Questions<String, Boolean> unpinQueries;
    private final Questions<String, Listing> listQueries;
    private final Map<Long, Map<String, Long>> partialPins = new LinkedHashMap<>();

    /** @param ownPins returns this node's pins, or empty if this node has no cache; may block */
    PinSurvey(QueryService queries, Supplier<Optional<Pins>> ownPins) {
        this.ownPins = ownPins;
        this.pinQueries =
                queries.reservedQuestions(PREFIX + "add", TopicCodec.cbor(Page.class), TopicCodec.cbor(Reply.class));
        this.unpinQueries =
                queries.reservedQuestions(PREFIX + "remove", TopicCodec.text(), TopicCodec.cbor(Boolean.class));
        this.listQueries =
                queries.reservedQuestions(PREFIX + "list", TopicCodec.text(), TopicCodec.cbor(Listing.class));
        pinQueries.answer(this::receive);
        unpinQueries.answer(this::unpinOwn);
        listQueries.answer(this::listOwn);
    }

    /**
     * Pins files on the selected members, after all that respond have confirmed that the files
     * fit. See {@link Pins#pin}.
     *
     * @param to names and labels; empty for all members
     * @return the percentage of each member's cache that is pinned now. Fails with an {@link OverlayException} if a member refuses
     */
    public CompletionStage<GatheredAnswers<Integer>> pin(Pin pin, boolean extend, List<String> to) {
        List<Map.Entry<String, Long>> entries = List.copyOf(pin.entries().entrySet());
        long id = ThreadLocalRandom.current().nextLong();
        List<Page> pages = new ArrayList<>();
        for (boolean dryRun : List.of(true, false)) {
            for (int offset = 0; offset < entries.size(); offset += PAGE_ENTRIES) {
                Map<String, Long> part =
                        entries.subList(offset, Math.min(entries.size(), offset + PAGE_ENTRIES)).stream()
                                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
                pages.add(
                        new Page(id, offset, entries.size(), new Pin(pin.name(), pin.version(), part), extend, dryRun));
            }
        }
        return sendPages(pages.iterator(), to, new GatheredAnswers<>(new TreeMap<>(), List.of(), List.of()));
    }

    private CompletionStage<GatheredAnswers<Integer>> sendPages(
            Iterator<Page> pages, List<String> to, GatheredAnswers<Integer> answersSoFar) {
        if (!pages.hasNext()) {
            return CompletableFuture.completedFuture(answersSoFar);
        }
        Page page = pages.next();
        return ask(pinQueries, page, to).thenCompose(answers -> {
            requireNoRefusal(page, answers.byMember());
            SortedMap<String, Integer> percents = new TreeMap<>();
            answers.byMember().forEach((member, reply) -> percents.put(member, reply.percent()));
            GatheredAnswers<Integer> merged = new GatheredAnswers<>(
                    percents,
                    union(answersSoFar.without(), answers.without()),
                    union(answersSoFar.silent(), answers.silent()));
            // Skip silent members from now on, because each page would wait for their timeout.
            return percents.isEmpty()
                    ? CompletableFuture.completedFuture(merged)
                    : sendPages(pages, answers.silent().isEmpty() ? to : List.copyOf(percents.keySet()), merged);
        });
    }

    private static void requireNoRefusal(Page page, SortedMap<String, Reply> replies) {
        List<Map.Entry<String, Reply>> refusals = replies.entrySet().stream()
                .filter(reply -> !reply.getValue().refusal().isEmpty())
                .toList();
        if (!refusals.isEmpty()) {
            throw new OverlayException("cannot pin " + page.part().name() + " on "
                    + refusals.getFirst().getKey()
                    + (refusals.size() > 1 ? " and " + (refusals.size() - 1) + " more" : "") + ": "
                    + refusals.getFirst().getValue().refusal().replaceAll("\\p{Cc}", " "));
        }
    }

    private static List<String> union(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** Removes a pin from the selected members, or from all. Each member reports whether it had the pin; a member that fails counts as silent. */
    public CompletionStage<GatheredAnswers<Boolean>> unpin(String name, List<String> to) {
        return ask(unpinQueries, name, to);
    }

    /** Asks the selected members, or all, for the pins whose names start with {@code prefix}. */
    public CompletionStage<GatheredAnswers<Listing>> list(String prefix, List<String> to) {
        return ask(listQueries, prefix, to);
    }

    /** Sends a query. Failed responders count as silent, so {@code without} lists only members that predate pins. */
    private static <Q, A> CompletionStage<GatheredAnswers<A>> ask(Questions<Q, A> questions, Q query, List<String> to) {
        return questions
                .query(query, TIMEOUT, to)
                .thenApply(result -> new GatheredAnswers<>(
                        result.answers().byMember(),
                        result.answers().without().stream()
                                .filter(member -> !result.failures().containsKey(member))
                                .toList(),
                        union(
                                result.answers().silent(),
                                List.copyOf(result.failures().keySet()))));
    }

    private synchronized Reply receive(Page page) {
        // A member without a cache does not refuse here: the subsequent transfer fails on it, and reports the reason.
        Optional<Pins> pins = ownPins.get();
        if (pins.isEmpty()) {
            return new Reply("", 0);
        }
        Map<String, Long> entries = Objects.requireNonNullElseGet(partialPins.remove(page.id()), HashMap::new);
        if (entries.size() != page.offset() || page.count() > Pins.ENTRIES_MAX) {
            return new Reply("a part of the request was lost; repeat the command", 0);
        }
        entries.putAll(page.part().entries());
        if (entries.size() < page.count()) {
            partialPins.put(page.id(), entries);
            while (partialPins.size() > PARTIAL_PINS_MAX
                    || partialPins.values().stream().mapToInt(Map::size).sum() > Pins.ENTRIES_MAX) {
                partialPins.remove(partialPins.keySet().iterator().next());
            }
            return new Reply("", 0);
        }
        try {
            Pin whole = new Pin(page.part().name(), page.part().version(), entries);
            return new Reply("", pins.get().pin(whole, page.extend(), page.dryRun()));
        } catch (IOException e) {
            return new Reply(e instanceof FileSystemException ? e.toString() : String.valueOf(e.getMessage()), 0);
        }
    }

    private boolean unpinOwn(String name) {
        Optional<Pins> pins = ownPins.get();
        try {
            return pins.isPresent() && pins.get().unpin(name);
        } catch (IOException e) {
            throw new OverlayException("cannot remove the pin: " + e, e);
        }
    }

    private Listing listOwn(String prefix) {
        List<Pins.Summary> all = ownPins.get().map(pins -> pins.list(prefix)).orElse(List.of());
        int count = 0;
        for (int bytes = 0; count < all.size() && bytes < LISTING_BYTES; count++) {
            bytes += SUMMARY_OVERHEAD_BYTES
                    + (all.get(count).name() + all.get(count).version()).getBytes(StandardCharsets.UTF_8).length;
        }
        return new Listing(all.subList(0, count), all.size() - count);
    }
}
