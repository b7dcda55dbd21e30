package dev.banyan.overlay.files.patch;

import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.UntrustedText;
import dev.banyan.overlay.files.transfers.PatchHandler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The patches that a source can make for one transfer. It is sent to all members as a query; each responds with one byte, the index of its
 * chosen base (earlier version), or with an empty response if it wants no patch.
 *
 * @param name the name in the receive directory; empty for downloaded content
 * @param target the cache key or fingerprint of the new version
 * @param choices the possible patches, best first
 */
record Offer(TransferId transfer, String name, String target, PatchPolicy.Source source, List<Choice> choices) {
    static final int BASES_MAX = 4;

    /** How often a source repeats its offer while members wait for a patch that it is making. */
    static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(4);

    /**
     * One possible patch.
     *
     * @param key the cache key of the transfer that will carry it
     * @param refusal why there will be no such patch; empty otherwise
     */
    record Choice(String base, String key, String refusal) {
        Choice {
            if (!OriginFetch.requireKey(key).startsWith(PatchHandler.KEY_PREFIX)) {
                throw new IllegalArgumentException("an offer names a patch of an unknown format");
            }
            refusal = refusal.isEmpty() ? "" : UntrustedText.sanitiseReason(refusal);
        }
    }

    Offer {
        if (!name.isEmpty()) {
            TransferHeader.requireFileName(name);
        }
        choices = List.copyOf(choices);
    }

    /** Whether this offer concerns the content of the given transfer. Offers are not signed, so they must not select an unrelated file as the base. */
    boolean describes(TransferHeader header) {
        return header.kind()
                .cacheKey()
                .map(key -> name.isEmpty() && target.equals(key))
                .orElseGet(() -> header.kind().isSupply()
                        ? header.fileName().startsWith(name + "@")
                        : header.fileName().equals(name));
    }

    /** Whether this offer has the same name, target and patch keys as the earlier one. The refusals may differ. */
    boolean repeats(Offer earlier) {
        return name.equals(earlier.name) && target.equals(earlier.target) && keys().equals(earlier.keys());
    }

    private List<String> keys() {
        return choices.stream().map(Choice::key).toList();
    }

    Offer withChoices(List<Choice> others) {
        return new Offer(transfer, name, target, source, others);
    }

    /** Returns a copy in which the patch with this key is refused. */
    Offer withRefusal(String key, String reason) {
        return withChoices(choices.stream()
                .map(choice -> choice.key().equals(key) ? new Choice(choice.base(), key, reason) : choice)
                .toList());
    }

    /** Returns why the patch with this key is refused. */
    Optional<String> refusal(String key) {
        return choices.stream()
                .filter(choice -> choice.key().equals(key) && !choice.refusal().isEmpty())
                .map(Choice::refusal)
                .findFirst();
    }

    byte[] encode() {
        return new FieldWriter()
                .text(transfer.toString())
                .text(name)
                .text(target)
                .flag(source.always())
                .flag(source.onLoopback())
                .number(source.limitBitsPerSecond())
                .list(
                        choices,
                        (out, choice) ->
                                out.text(choice.base()).text(choice.key()).text(choice.refusal()))
                .toBytes();
    }

    /** Throws {@link IllegalArgumentException} if the bytes are malformed. */
    static Offer decode(byte[] bytes) {
        FieldReader in = new FieldReader(bytes);
        return new Offer(
                TransferId.parse(in.text()),
                in.text(),
                in.text(),
                new PatchPolicy.Source(in.flag(), in.flag(), in.number()),
                in.list(BASES_MAX, choice -> new Choice(choice.text(), choice.text(), choice.text())));
    }
}
