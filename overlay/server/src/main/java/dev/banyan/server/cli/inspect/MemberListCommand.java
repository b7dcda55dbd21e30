package dev.banyan.server.cli.inspect;

import dev.banyan.overlay.NodeRole;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.base.text.Wildcards;
import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.admin.json.Reachability;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.options.LabelCheck;
import dev.banyan.server.cli.options.RoleConverter;
import dev.banyan.server.cli.options.TargetOptions;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Listing;
import dev.banyan.server.cli.text.Table;
import dev.banyan.server.daemon.doctor.MemberVersions;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan member list}: lists the members of the group. */
@Command(
        name = "list",
        description = {
            "List the members of the group.",
            "Shows each member's address, uptime, labels and round-trip time from this node. Times"
                    + " marked with ~ are estimated from network coordinates; the others are measured.",
            "Set labels in a node's configuration, as in 'banyan.labels { role = web }', and select"
                    + " members by label with --to or --where in other commands.",
            "A group with edge nodes also has a column for each member's role (banyan.role), and a group with sites one for its site. A large group is"
                    + " summarized on stderr, and a terminal shows only its first 50 members, core nodes first. The"
                    + " exit code is 1 if no member matches the filters.",
            "If a member is behind NAT, only dials out or is metered, a column shows each member's reachability: direct,"
                    + " nat or outbound. The public address follows nat, unless the name of the site has it. 'via' names the member that relays its traffic from"
                    + " other networks.",
            "While the members run different versions of Banyan, a last column shows each member's version, or - if"
                    + " it is unknown. The JSON output always has the field 'version'."
        },
        footer = {
            "banyan member list",
            "banyan member list 'web-*' --where stage=test",
            "banyan member list --role core --json"
        })
public final class MemberListCommand extends AdminCommand implements Runnable {

    @Parameters(
            paramLabel = "NAME",
            description = "List only members with one of these names, in which * matches any text.")
    private List<String> names = List.of();

    @Option(
            names = "--where",
            paramLabel = "SELECTOR",
            description = "List only members whose labels meet all of these conditions, such as stage=test,role!=db.")
    private List<String> where = List.of();

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            converter = RoleConverter.class,
            description = "List only core nodes or only edge nodes: core or edge.")
    private @Nullable NodeRole role;

    @Option(
            names = "--except-version",
            paramLabel = "VERSION",
            description =
                    "Omit the members that are known to run this version of Banyan, such as 0.3.0. It is no error if none remains.")
    private @Nullable String exceptVersion;

    @Option(names = "--all", description = "Do not shorten the list on a terminal.")
    private boolean all;

    @Option(names = "--json", description = "Print the result as a JSON array.")
    private boolean json;

    @Override
    public void run() {
        Optional<Selector> selector = TargetOptions.selector(where);
        AdminClient client = node.localOrRemoteClient(console);
        List<MemberLine> members = client.withRelays(client.members());
        selector.ifPresent(conditions -> LabelCheck.refuseInferredSites(conditions, members));
        List<MemberLine> matchingAnyVersion = members.stream()
                .filter(member ->
                        names.isEmpty() || names.stream().anyMatch(name -> Wildcards.matches(name, member.name())))
                .filter(member -> role == null || role.text().equals(roleOf(member)))
                .filter(member -> selector.map(it -> member.labelsKnown() && it.matches(member.labels()))
                        .orElse(true))
                .toList();
        List<MemberLine> matching = matchingAnyVersion.stream()
                .filter(member -> exceptVersion == null || !exceptVersion.equals(member.version()))
                .toList();
        if (json) {
            console.printJson(matching);
        } else if (!matching.isEmpty()) {
            print(members, matching);
        } else if (!matchingAnyVersion.isEmpty()) {
            console.note("all matching members run version " + exceptVersion);
        }
        if (matchingAnyVersion.isEmpty() && !members.isEmpty()) {
            throw new CommandFailedException("no member matches; 'banyan member list' without filters lists "
                    + Format.count(members.size(), "member", "members"));
        }
    }

    private void print(List<MemberLine> members, List<MemberLine> matching) {
        boolean hasEdges = members.stream().anyMatch(member -> roleOf(member).equals(NodeRole.EDGE.text()));
        boolean showsReachability = members.stream()
                .map(MemberLine::reachability)
                .anyMatch(
                        reachability -> reachability != null && (reachability.needsRelay() || reachability.metered()));
        if (members.size() > Listing.ROWS_MAX) {
            console.note((matching.size() < members.size() ? matching.size() + " of " : "") + members.size()
                    + " members: "
                    + Listing.tally(
                            matching.stream().map(MemberListCommand::roleOf).toList()));
        }
        MemberVersions versions = new MemberVersions(members);
        versions.findings().forEach(finding -> console.note(finding.text()));
        Listing listing = new Listing(console.outIsTerminal() && !all);
        List<MemberLine> ordered = listing.shortens(matching.size())
                ? matching.stream()
                        .sorted(Comparator.comparing(MemberListCommand::roleOf))
                        .toList()
                : matching;
        console.print(new Table<>(listing.shownRows(ordered))
                .name("member", MemberLine::name)
                .text("role", 1, member -> hasEdges ? roleOf(member) : "")
                .text("site", 1, member -> Objects.requireNonNullElse(member.site(), ""))
                .text("reachability", 1, member -> showsReachability ? reachability(member) : "")
                .text("address", 2, MemberLine::address)
                .number("uptime", 2, member -> Format.duration(Duration.ofSeconds(member.runsSeconds())))
                .number("round trip", 2, MemberListCommand::roundTrip)
                .name("labels", MemberListCommand::labels)
                .text(
                        "version",
                        0,
                        member -> versions.areMixed() ? Objects.requireNonNullElse(member.version(), "-") : ""));
        listing.moreLine(matching.size(), "use --all, or filter by NAME, --where or --role")
                .forEach(console::print);
    }

    static String roleOf(MemberLine member) {
        return Objects.requireNonNullElse(member.role(), NodeRole.CORE.text());
    }

    static String reachability(MemberLine member) {
        Reachability reachability = member.reachability();
        if (reachability == null) {
            return "-";
        }
        String address = reachability.publicAddress();
        // The site of a member behind NAT may be named after the public address; do not print it twice.
        return reachability.kind()
                + (address == null || member.hasNatSite() ? "" : " " + address)
                + (reachability.relay() == null ? "" : " via " + reachability.relay())
                + (reachability.metered() ? ", metered" : "");
    }

    static String roundTrip(MemberLine member) {
        Double millis = member.rttMillis();
        return millis == null ? "-" : (member.rttEstimated() ? "~" : "") + Format.millis(millis);
    }

    static String labels(MemberLine member) {
        return member.labels().entrySet().stream()
                .map(label -> label.getKey() + "=" + label.getValue())
                .collect(Collectors.joining(" "));
    }
}
