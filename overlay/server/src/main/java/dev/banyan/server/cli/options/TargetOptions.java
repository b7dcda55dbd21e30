package dev.banyan.server.cli.options;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.group.Recipients;
import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.UsageException;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.ShellWord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The options {@code --to} and {@code --where}, which choose the members that a command addresses. */
public final class TargetOptions {
    @Option(
            names = "--to",
            paramLabel = "NAME",
            description = "Select members that have any of these comma-separated names or labels, such as"
                    + " web-1,role=db.")
    private List<String> to = List.of();

    @Option(
            names = "--where",
            paramLabel = "SELECTOR",
            description = "Select members whose labels meet all of these conditions, such as"
                    + " stage=test,role!=db. With --to, a member must match both options.")
    private List<String> where = List.of();

    /** Whether either option was given. */
    public boolean isGiven() {
        return !to.isEmpty() || !where.isEmpty();
    }

    /** The entries of {@code --to}; empty without it. */
    public List<String> to() {
        List<String> entries = new ArrayList<>();
        for (String value : to) {
            // An unset shell variable, as in --to "$A,$B", must not select all members.
            if (value.replace(',', ' ').isBlank()) {
                throw new UsageException("--to '" + value + "' names no member; omit it to address all members");
            }
            entries.addAll(List.of(value.split(",")));
        }
        return entries;
    }

    /** The conditions of all {@code --where} options. */
    public Optional<Selector> where() {
        return selector(where);
    }

    /** Parses the values of a command's {@code --where} options; empty if there are none. */
    public static Optional<Selector> selector(List<String> where) {
        try {
            return where.isEmpty() ? Optional.empty() : Optional.of(Selector.parse(String.join(",", where)));
        } catch (IllegalArgumentException e) {
            throw new UsageException("--where: " + e.getMessage());
        }
    }

    /** Throws {@link UsageException} if both {@code --all-members} and {@code --where} were typed. */
    public static void requireNoSelector(boolean allMembers, CommandSpec spec) {
        if (allMembers && spec.commandLine().getParseResult().hasMatchedOption("--where")) {
            throw new UsageException("--all-members and --where exclude each other; omit one");
        }
    }

    /** As {@link #otherMembers(Console, AdminClient)}, but the recipients may include the node itself. */
    public List<String> members(Console console, AdminClient client) {
        return resolveAndPrint(to(), console, client, true);
    }

    /**
     * Returns the recipients of a transfer; empty means all members. With {@code --where}, or with different label keys in {@code --to},
     * prints and returns the names of the matching members, except the sending node. Otherwise returns the entries of {@code --to}.
     *
     * @throws CommandFailedException if no member matches
     */
    public List<String> otherMembers(Console console, AdminClient client) {
        return resolveAndPrint(to(), console, client, false);
    }

    /**
     * As {@link #otherMembers(Console, AdminClient)}, but returns {@code --to} combined with {@code --where}
     * instead of the matching names, so that the node also counts the matching members that are down.
     *
     * @param withSelf whether the node itself counts as a match when the matches are checked and printed
     */
    public List<String> criteria(Console console, AdminClient client, boolean withSelf) {
        var _ = resolveAndPrint(to(), console, client, withSelf);
        return where().map(selector -> selector.restrict(to())).orElse(to());
    }

    /** As {@link #members(Console, AdminClient)}, with the given entries in place of {@code --to}. */
    public List<String> members(List<String> toEntries, Console console, AdminClient client) {
        return resolveAndPrint(toEntries, console, client, true);
    }

    private List<String> resolveAndPrint(
            List<String> toEntries, Console console, AdminClient client, boolean withSelf) {
        Optional<Selector> selector = where();
        List<String> labels =
                toEntries.stream().filter(entry -> entry.contains("=")).toList();
        boolean mixesLabelKeys =
                labels.stream().map(label -> label.split("=", 2)[0]).distinct().count() > 1;
        if (selector.isEmpty() && !mixesLabelKeys) {
            return toEntries;
        }
        List<MemberLine> members = client.members();
        selector.ifPresent(conditions -> LabelCheck.refuseInferredSites(conditions, members));
        SortedMap<String, Map<String, String>> labelsByMember = new TreeMap<>();
        members.stream()
                .filter(MemberLine::labelsKnown)
                .forEach(member -> labelsByMember.put(member.name(), member.labels()));
        if (mixesLabelKeys) {
            console.notice("--to selects members with any of these labels; to require all of them, use --where "
                    + ShellWord.of(String.join(",", labels)));
        }
        selector.ifPresent(conditions ->
                checkNamesAndLabels(conditions, toEntries, members, labelsByMember, console, client.isRemote()));
        List<String> chosen;
        try {
            chosen = new ArrayList<>(Recipients.resolve(
                    selector.map(it -> it.restrict(toEntries)).orElse(toEntries), labelsByMember));
        } catch (OverlayException e) {
            throw new CommandFailedException(e);
        }
        // A node that is reached remotely omits itself from its member list.
        if (!withSelf && !client.isRemote()) {
            String self = client.status().name();
            boolean selfMatches = chosen.remove(self);
            if (chosen.isEmpty()) {
                throw new CommandFailedException("only " + self + " matches, and a node does not send to itself");
            }
            if (selfMatches) {
                console.notice("skipped " + self + ": it matches, but a node does not send to itself");
            }
        }
        console.notice("selected " + Format.count(chosen.size(), "member", "members") + ": " + Format.names(chosen));
        return chosen;
    }

    private static void checkNamesAndLabels(
            Selector selector,
            List<String> toEntries,
            List<MemberLine> members,
            Map<String, Map<String, String>> labelsByMember,
            Console console,
            boolean isRemote) {
        List<String> all = members.stream().map(MemberLine::name).toList();
        for (String name : toEntries) {
            if (!name.contains("=") && !all.contains(name)) {
                throw new CommandFailedException(
                        "no member is named " + name + "; 'banyan member list' lists the members"
                                + (isRemote ? "" : ", and 'banyan tree' also the unreachable ones"));
            }
        }
        LabelCheck.warnOfUnknownLabels(selector, members, console);
        List<String> unknown = all.stream()
                .filter(name -> !labelsByMember.containsKey(name) && (toEntries.isEmpty() || toEntries.contains(name)))
                .toList();
        if (!unknown.isEmpty() && selector.matches(Map.of())) {
            console.notice(
                    "skipped " + Format.names(unknown) + ": labels unknown (the member is down or has just joined)");
        }
    }
}
