package dev.banyan.server.admin.request;

import static dev.banyan.server.admin.request.RequestReader.invalid;
import static dev.banyan.server.admin.request.RequestValues.onlyIf;

import dev.banyan.overlay.Selector;
import dev.banyan.overlay.SendOptions;
import java.util.List;
import java.util.Optional;

/**
 * The request fields that select members. Without them, a request addresses all members.
 *
 * @param to a list of member names and labels; a cache preload request may give a number of members instead
 * @param where a selector that the members must also match
 */
public record RecipientFields(Optional<Object> to, Optional<String> where) {
    /** Selects these names and labels, or all members if there are none. */
    public static RecipientFields of(List<String> to) {
        return new RecipientFields(onlyIf(!to.isEmpty(), to), Optional.empty());
    }

    Optional<Selector> selector() {
        return where.map(RequestValues::selector);
    }

    List<String> namesAndLabels(Class<? extends Record> requestType) {
        if (to.isEmpty()) {
            return List.of();
        }
        if (!(to.get() instanceof List<?> names) || names.isEmpty()) {
            throw invalid(requestType, "the field 'to' must be a non-empty list of names");
        }
        if (!names.stream().allMatch(String.class::isInstance)) {
            throw invalid(requestType, "the field 'to' must contain only strings");
        }
        return RequestValues.requireNonBlankNames(
                names.stream().map(String.class::cast).toList());
    }

    SendOptions sendOptions(Class<? extends Record> requestType) {
        SendOptions selected =
                selector().map(SendOptions.defaults()::withSelector).orElse(SendOptions.defaults());
        return to.isPresent() ? selected.withReceivers(namesAndLabels(requestType)) : selected;
    }
}
