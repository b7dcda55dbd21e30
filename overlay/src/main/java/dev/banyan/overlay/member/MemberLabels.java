package dev.banyan.overlay.member;

import dev.banyan.overlay.MemberValue;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.recipients.Recipients;
import dev.banyan.overlay.state.Tables;
import dev.banyan.tree.config.Section;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** What members say of themselves, such as {@code role = web}. Each writes its labels into a table that applications do not see. Any thread. */
public final class MemberLabels {
    private static final String TABLE = Tables.RESERVED + "labels";
    /** Neither what separates names on a command line, nor labels here. */
    private static final Pattern PLAIN = Pattern.compile("[^=,\\p{Cntrl}]{1,100}");

    /** Every member has the labels of all. */
    private static final int BYTES_MAX = 1000;

    private final StateTable<String> table;
    /** The labels that this member wrote last, each as {@code role=web}. */
    private volatile Set<String> own = Set.of();

    public MemberLabels(Tables tables) {
        this.table = tables.reserved(TABLE, TopicCodec.text());
    }

    /** Reads {@code banyan.labels}; errors name the full key. */
    public static SortedMap<String, String> from(Section banyan) {
        SortedMap<String, String> labels = banyan.textsByName("labels");
        labels.forEach((name, value) -> {
            if (!PLAIN.matcher(name).matches() || !PLAIN.matcher(value).matches()) {
                throw banyan.bad(
                        "labels",
                        "must have names and values of 1 to 100 characters without '=' and ',', such as role = web; one was '"
                                + name + "' = '" + value + "'");
            }
        });
        if (written(labels).getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
            throw banyan.bad("labels", "must have at most " + BYTES_MAX + " bytes in all");
        }
        return labels;
    }

    private static String written(SortedMap<String, String> labels) {
        List<String> lines = new ArrayList<>();
        labels.forEach((name, value) -> lines.add(name + "=" + value));
        return String.join("\n", lines);
    }

    /** Replaces this member's labels. An empty set is written too: a selector with {@code !=} must tell "none" from "not received yet". */
    void write(SortedMap<String, String> labels) {
        String written = written(labels);
        own = Set.copyOf(written.lines().toList());
        table.put(written);
    }

    /** Whether this member has that label, written as {@code role=web}. */
    boolean isOwn(String label) {
        return own.contains(label);
    }

    /** Those of a member; none if it has not said any. */
    SortedMap<String, String> of(String member) {
        return table.get(member).map(MemberLabels::read).orElseGet(TreeMap::new);
    }

    private static SortedMap<String, String> read(MemberValue<String> written) {
        SortedMap<String, String> labels = new TreeMap<>();
        written.value().lines().forEach(line -> {
            int end = line.indexOf('=');
            if (end > 0) {
                labels.put(line.substring(0, end), line.substring(end + 1));
            }
        });
        return labels;
    }

    /** By member, the labels of the live members whose labels have arrived. */
    SortedMap<String, Map<String, String>> known() {
        SortedMap<String, Map<String, String>> known = new TreeMap<>();
        table.all().stream().filter(MemberValue::alive).forEach(written -> known.put(written.member(), read(written)));
        return known;
    }

    /** See {@link Recipients#resolve}. */
    public List<String> named(List<String> receivers) {
        return Recipients.resolve(receivers, known());
    }
}
