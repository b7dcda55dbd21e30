package dev.banyan.server.daemon.doctor;

import dev.banyan.overlay.base.text.NameList;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.topic.signing.TopicPermissions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Reports rejected messages, and settings that leave a node open to forged messages. */
public final class SignatureCheck {
    /** The {@link Finding#check} name of findings that are only advice, which even healthy nodes can get. */
    public static final String ADVICE = "security";

    private static final String CHECK_NAME = "signatures";
    private static final int LISTED_MAX = 3;

    private SignatureCheck() {}

    /** @param hasNeighbours whether the node is attached to a group with other members */
    static List<Finding> run(NodeStatus.Signatures status, boolean hasNeighbours) {
        List<Finding> findings = new ArrayList<>();
        if (!status.unsignedMembers().isEmpty()) {
            findings.add(
                    Finding.warning(
                            CHECK_NAME,
                            "this node has no signed state of "
                                    + NameList.abbreviated(status.unsignedMembers(), LISTED_MAX)
                                    + ", so it ignores their labels, values and responses; search its log for 'rejected' to see why"));
        }
        if (hasNeighbours && !status.absentNodes().isEmpty()) {
            findings.add(Finding.warning(
                    ADVICE,
                    "banyan.topic.from, stores or purge-from lists nodes that are not members now: "
                            + NameList.abbreviated(status.absentNodes(), LISTED_MAX)
                            + "; check the spelling, unless they are offline"));
        }
        if (!status.restrictedElsewhere().isEmpty()) {
            findings.add(
                    Finding.warning(
                            ADVICE,
                            "other members restrict " + NameList.abbreviated(status.restrictedElsewhere(), LISTED_MAX)
                                    + ", but this node accepts any publisher there; if it subscribes to or stores these topics, add them to banyan.topic.from"));
        }
        String rejected = status.rejected().entrySet().stream()
                .filter(kind -> kind.getValue() > 0)
                .sorted(Map.Entry.comparingByKey())
                .map(kind -> kind.getKey() + " " + kind.getValue())
                .collect(Collectors.joining(", "));
        if (!rejected.isEmpty()) {
            findings.add(Finding.warning(
                    CHECK_NAME,
                    "the node has rejected messages since it started (" + rejected
                            + "); search its log for 'rejected' to see why"));
        }
        return findings;
    }

    /** Reports a node that has certificates, but accepts files and commands from every member, because it names no deployers. */
    static List<Finding> checkDeployers(NodeSettings settings) {
        return settings.security().credentials().isEmpty()
                        || settings.authorized().isPresent()
                ? List.of()
                : List.of(
                        Finding.warning(
                                ADVICE,
                                "this node names no deployers, so every member may send it files, purge its store and run its responders; set banyan.deploy.from"));
    }

    /** Reports durable topics whose publishers are restricted but whose stores are not, so that any member can pose as a store. */
    static List<Finding> checkStores(TopicPermissions permissions, Collection<String> durable) {
        TreeSet<String> unprotected = new TreeSet<>();
        for (String durablePattern : durable) {
            permissions.publishers().rules().stream()
                    .filter(rule -> rule.pattern().overlaps(new TopicFilter(durablePattern).key()))
                    .map(rule -> intersection(rule.pattern().text(), durablePattern))
                    .filter(both -> permissions.stores().rules().stream()
                            .noneMatch(rule -> rule.pattern().covers(both.key())
                                    && !rule.nodes().patterns().isEmpty()))
                    .forEach(both -> unprotected.add(both.text()));
        }
        return unprotected.isEmpty()
                ? List.of()
                : List.of(
                        Finding.warning(
                                CHECK_NAME,
                                "banyan.topic.from restricts the durable topics "
                                        + NameList.abbreviated(List.copyOf(unprotected), LISTED_MAX)
                                        + ", but banyan.topic.stores lists no node for them; list their stores there, or any member can pose as one"));
    }

    /** The topics that both of two overlapping patterns match. */
    private static TopicFilter intersection(String one, String other) {
        List<String> left = List.of(one.split("\\.", -1));
        List<String> right = List.of(other.split("\\.", -1));
        List<String> both = new ArrayList<>();
        for (int i = 0; i < left.size(); i++) {
            if (left.get(i).equals(">") || right.get(i).equals(">")) {
                List<String> narrower = left.get(i).equals(">") ? right : left;
                both.addAll(narrower.subList(i, narrower.size()));
                break;
            }
            both.add(left.get(i).equals("*") ? right.get(i) : left.get(i));
        }
        return new TopicFilter(String.join(".", both));
    }
}
