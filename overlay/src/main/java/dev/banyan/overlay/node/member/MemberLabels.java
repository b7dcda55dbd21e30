package dev.banyan.overlay.node.member;

import dev.banyan.overlay.MemberValue;
import dev.banyan.overlay.StateTable;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.state.Tables;
import dev.banyan.overlay.group.LabelText;
import dev.banyan.overlay.group.Recipients;
import dev.banyan.overlay.group.core.SiteSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The labels of all members, such as {@code role = web}. Each member writes its own to a reserved state table. Any thread. */
final class MemberLabels {
    private static final String TABLE = SiteSettings.TABLE;

    private final StateTable<String> table;

    /** This member's labels, each as {@code role=web}. */
    private volatile Set<String> ownLabelLines = Set.of();

    private volatile Map<String, String> ownByName = Map.of();

    MemberLabels(Tables tables) {
        this.table = tables.reservedTable(TABLE, TopicCodec.text());
    }

    /** Replaces this member's labels. An empty set is written too: a selector with {@code !=} must distinguish "none" from "not received yet". */
    void write(SortedMap<String, String> labels) {
        String text = LabelText.encode(labels);
        ownLabelLines = Set.copyOf(text.lines().toList());
        ownByName = Map.copyOf(labels);
        table.put(text);
    }

    Map<String, String> own() {
        return ownByName;
    }

    /** Whether this member has a label, given as {@code role=web}. */
    boolean hasLabel(String label) {
        return ownLabelLines.contains(label);
    }

    /** Returns the labels of a member; empty if they have not arrived. */
    SortedMap<String, String> of(String member) {
        return table.get(member).map(entry -> LabelText.decode(entry.value())).orElseGet(TreeMap::new);
    }

    /** Returns the labels of each live member whose labels have arrived. */
    SortedMap<String, Map<String, String>> byMember() {
        SortedMap<String, Map<String, String>> known = new TreeMap<>();
        table.all().stream()
                .filter(MemberValue::alive)
                .forEach(entry -> known.put(entry.member(), LabelText.decode(entry.value())));
        return known;
    }

    /** Returns the members that a list of names, labels and conditions selects. See {@link Recipients#resolve}. */
    List<String> selectedBy(List<String> recipients) {
        return Recipients.resolve(recipients, byMember());
    }
}
