package dev.banyan.server.daemon.doctor;

import dev.banyan.overlay.base.text.NameList;
import dev.banyan.server.admin.json.MemberLine;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The members of a group by the version of Banyan that they run. */
public final class MemberVersions {
    private static final String CHECK_NAME = "versions";
    private static final int NAMES_MAX = 3;

    private final SortedMap<String, List<String>> byVersion = new TreeMap<>();
    private final List<String> withUnknownVersion = new ArrayList<>();

    public MemberVersions(List<MemberLine> members) {
        for (MemberLine member : members) {
            String version = member.version();
            if (version == null) {
                withUnknownVersion.add(member.name());
            } else {
                byVersion.computeIfAbsent(version, _ -> new ArrayList<>()).add(member.name());
            }
        }
    }

    /** Whether two members are known to run different versions. */
    public boolean areMixed() {
        return byVersion.size() > 1;
    }

    /** Returns warnings about mixed and unknown versions; none if all members are known to run the same one. */
    public List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        if (areMixed()) {
            String counts = byVersion.entrySet().stream()
                    .map(entry -> entry.getValue().size() + " on " + entry.getKey() + " ("
                            + NameList.abbreviated(entry.getValue(), NAMES_MAX) + ")")
                    .collect(Collectors.joining(", "));
            findings.add(
                    Finding.warning(
                            CHECK_NAME,
                            "the members run different versions: " + counts
                                    + "; 'banyan member list --except-version VERSION' lists those that remain to be upgraded"));
        }
        if (!withUnknownVersion.isEmpty()) {
            findings.add(Finding.warning(
                    CHECK_NAME,
                    "this node does not know the version of " + NameList.abbreviated(withUnknownVersion, NAMES_MAX)
                            + "; a member reports it once it is attached to the tree"));
        }
        return findings;
    }
}
