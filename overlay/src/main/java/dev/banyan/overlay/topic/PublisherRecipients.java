package dev.banyan.overlay.topic;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Selector;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The recipients that a publisher addresses, and the {@link RecipientHeader} entries for them. Names and labels are
 * sent unchanged. A selector is resolved to names here, because all of its conditions must hold, whereas a member
 * delivers a message if any one header entry matches. Any thread.
 */
final class PublisherRecipients {
    /** How long resolved names are reused: resolving reads the labels of all members. */
    private static final long REFRESH_NANOS = 1_000_000_000L;

    /** Matches no member, because "=" is neither a name nor a label. An empty list would address everybody. */
    private static final List<String> NOBODY = List.of("=");

    private record Resolved(List<String> names, List<String> failed, long atNanos) {}

    private final List<String> recipients;
    private final boolean hasSelector;
    private final RecipientResolver resolver;
    private final LongSupplier nanoClock;
    private volatile Resolved resolved;

    /** @throws OverlayException if a name, a label or the selector matches no member */
    PublisherRecipients(List<String> recipients, RecipientResolver resolver, LongSupplier nanoClock) {
        this.recipients = recipients;
        this.hasSelector = Selector.in(recipients).isPresent();
        this.resolver = resolver;
        this.nanoClock = nanoClock;
        this.resolved = new Resolved(resolver.resolve(recipients), failedMembers(), nanoClock.getAsLong());
    }

    /** The entries for a message that is published now; empty for all members. */
    List<String> headerEntries() {
        if (!hasSelector) {
            return recipients;
        }
        List<String> members = members();
        return members.isEmpty() ? NOBODY : members;
    }

    boolean isEverybody() {
        return recipients.isEmpty();
    }

    boolean usesLabels() {
        return listedNames().size() < recipients.size();
    }

    /** The recipients that must confirm even if they have gone: listed names, and selected members that failed. */
    List<String> required() {
        return Stream.concat(listedNames().stream(), resolved.failed().stream()).toList();
    }

    private List<String> failedMembers() {
        return usesLabels() ? resolver.failedMembers(recipients) : List.of();
    }

    /** The recipients that are listed by name; empty if there is a selector, because a name then only narrows the selection. */
    private List<String> listedNames() {
        return hasSelector
                ? List.of()
                : recipients.stream().filter(entry -> !entry.contains("=")).toList();
    }

    /** The current members among the recipients. Not meaningful if {@link #isEverybody}. */
    List<String> members() {
        long nowNanos = nanoClock.getAsLong();
        if (nowNanos - resolved.atNanos() >= REFRESH_NANOS) {
            resolved = new Resolved(resolve(), failedMembers(), nowNanos);
        }
        return resolved.names();
    }

    /** Resolves each name or label separately, so that one that no longer matches does not hide the others. */
    private List<String> resolve() {
        List<String> listed = Selector.namesAndLabels(recipients);
        Optional<Selector> selector = Selector.in(recipients);
        return listed.isEmpty()
                ? matching(recipients)
                : listed.stream()
                        .map(List::of)
                        .flatMap(entry ->
                                matching(selector.map(conditions -> conditions.restrict(entry))
                                                .orElse(entry))
                                        .stream())
                        .distinct()
                        .toList();
    }

    private List<String> matching(List<String> entries) {
        try {
            return resolver.resolve(entries);
        } catch (OverlayException noMatch) {
            return List.of();
        }
    }
}
