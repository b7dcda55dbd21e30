package dev.banyan.overlay.engine.bulk.transfer;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The members that a transfer is addressed to. Other members forward the transfer's control messages. They see the
 * content only if they are extra relays, or if the content is an inline file.
 *
 * <p>A set with too many names for an announcement is a selection. Only its size and its <em>selector</em>, the
 * expression with which the user selected the members, are announced. The source sends the names to the group's root,
 * which notifies each recipient. The size and the selector are encoded as one extra name, the <em>marker</em>, that no member
 * can have. An older release that does not support selections therefore finds no recipient in the announced set.
 *
 * @param names distinct and sorted, including the marker of a selection; empty for all members
 */
public record RecipientSet(List<String> names) {
    /** Every member, including those that join later. */
    public static final RecipientSet ALL = new RecipientSet(List.of());

    private static final String MARKER_PREFIX = "selected=";
    private static final Pattern SELECTION_SIZE = Pattern.compile(MARKER_PREFIX + "(\\d{1,9}):.*", Pattern.DOTALL);
    private static final int SELECTOR_CHARS_MAX = 200;

    public RecipientSet {
        names = names.stream().distinct().sorted().toList();
    }

    /**
     * Returns a selection.
     *
     * @param members distinct names
     * @param selector the expression with which the user selected the members
     */
    public static RecipientSet selection(List<String> members, String selector) {
        String text = selector.codePoints()
                .limit(SELECTOR_CHARS_MAX)
                .filter(c -> !Character.isISOControl(c))
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
        return new RecipientSet(members).plus(MARKER_PREFIX + members.size() + ":" + text);
    }

    private Optional<String> selectionMarker() {
        int index = Collections.binarySearch(names, MARKER_PREFIX);
        int next = index < 0 ? -index - 1 : index;
        return next < names.size() && names.get(next).startsWith(MARKER_PREFIX)
                ? Optional.of(names.get(next))
                : Optional.empty();
    }

    /** Whether this set is a selection, whose names only the source and the root know in full. */
    public boolean isSelection() {
        return selectionMarker().isPresent();
    }

    /**
     * Returns the form of this set that is sent in the announcement: only the size and the selector for a selection,
     * and otherwise the whole set.
     */
    public RecipientSet announced() {
        return selectionMarker()
                .map(marker -> new RecipientSet(List.of(marker)))
                .orElse(this);
    }

    public RecipientSet plus(String name) {
        return new RecipientSet(Stream.concat(names.stream(), Stream.of(name)).toList());
    }

    /**
     * Returns the names of the recipients. The list is empty if every member is a recipient. For a selection, it has
     * only the names that this node knows.
     */
    public List<String> members() {
        return isSelection()
                ? names.stream().filter(name -> !name.startsWith(MARKER_PREFIX)).toList()
                : names;
    }

    /** Returns the number of recipients, or 0 if every member is a recipient. */
    public int size() {
        return selectionMarker()
                .map(SELECTION_SIZE::matcher)
                .filter(Matcher::matches)
                .map(size -> Integer.parseInt(size.group(1)))
                .orElse(names.size());
    }

    public boolean includesEveryone() {
        return names.isEmpty();
    }

    /** Whether the member of that name is a recipient. For a selection, only the names that this node knows count. */
    public boolean includes(String name) {
        return includesEveryone() || Collections.binarySearch(names, name) >= 0;
    }

    /** Whether this set covers the other. If the other stands for all members, this set must do so too. */
    public boolean includesAll(RecipientSet other) {
        return includesEveryone()
                || (!other.includesEveryone() && other.names.stream().allMatch(this::includes));
    }

    /** Whether either set stands for all members, or the two sets have a name in common. */
    public boolean overlaps(RecipientSet other) {
        return includesEveryone() || other.includesEveryone() || names.stream().anyMatch(other::includes);
    }
}
