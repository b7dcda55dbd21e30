package dev.banyan.server.cli.transfer;

import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.server.admin.json.ReleasesReport;
import dev.banyan.server.admin.json.ReleasesReport.Version;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan release list}: lists the members' versions of received directories. */
@Command(
        name = "list",
        description = {
            "List the versions of received directories.",
            "For each version, shows on how many members it is current and how many retain it as a"
                    + " previous version. Members whose current version differs from the majority, or that have"
                    + " none, are listed on stderr."
        },
        footer = {"banyan release list", "banyan release list app --json"})
public final class ReleaseListCommand extends AdminCommand implements Runnable {

    @Parameters(paramLabel = "NAME", arity = "0..1", description = "List only the versions of this directory.")
    private @Nullable String name;

    @Option(names = "--json", description = "Print every member's versions as a JSON object.")
    private boolean json;

    /** One version, with an entry for each member that has it. */
    private record Row(List<Version> copies) {
        Version first() {
            return copies.getFirst();
        }

        long currentCount() {
            return copies.stream().filter(Version::present).count();
        }

        String latestSince() {
            return copies.stream()
                    .map(Version::since)
                    .max(Comparator.naturalOrder())
                    .orElse("");
        }
    }

    @Override
    public void run() {
        ReleasesReport report = node.localOrRemoteClient(console).transfers().releases(Optional.ofNullable(name));
        if (json) {
            console.printJson(report);
            return;
        }
        List<Row> rows = report.versions().stream()
                .collect(Collectors.groupingBy(
                        version -> version.name() + "/" + version.version(), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(Row::new)
                .sorted(Comparator.comparing((Row row) -> row.first().name())
                        .thenComparing(Row::currentCount, Comparator.reverseOrder())
                        .thenComparing(Row::latestSince, Comparator.reverseOrder()))
                .toList();
        if (rows.isEmpty()) {
            console.notice("no member has received " + (name == null ? "a directory" : "a directory named " + name));
        } else {
            console.print(new Table<>(rows)
                    .name("directory", row -> row.first().name())
                    .text("version", 0, row -> VersionId.abbreviate(row.first().version()))
                    .number("current on", 0, Row::currentCount)
                    .number("previous on", 0, row -> row.copies.size() - row.currentCount())
                    .number("size", 1, row -> Format.bytes(row.first().bytes()))
                    .number("entries", 2, row -> row.first().names())
                    .name("source", row -> row.first().source()));
        }
        report.versions().stream()
                .map(Version::name)
                .distinct()
                .sorted()
                .forEach(directory -> noteDifferences(directory, report));
        if (!report.silent().isEmpty()) {
            console.notice("no response from " + formatNames(report.silent()));
        }
    }

    /**
     * Prints the members whose current version is not the most common one; in a tie, prints the members of every
     * version. Then prints the members that have no current version, except those that sent the directory.
     */
    private void noteDifferences(String directory, ReleasesReport report) {
        Map<String, List<String>> membersByCurrentVersion = new TreeMap<>();
        Set<String> lacking = new TreeSet<>(report.members());
        for (Version version : report.versions()) {
            if (version.name().equals(directory)) {
                lacking.remove(version.source());
                if (version.present()) {
                    lacking.remove(version.member());
                    membersByCurrentVersion
                            .computeIfAbsent(version.version(), _ -> new ArrayList<>())
                            .add(version.member());
                }
            }
        }
        int largestCount = membersByCurrentVersion.values().stream()
                .mapToInt(List::size)
                .max()
                .orElse(0);
        boolean isTie = membersByCurrentVersion.values().stream()
                        .filter(members -> members.size() == largestCount)
                        .count()
                > 1;
        membersByCurrentVersion.forEach((id, members) -> {
            if (isTie || members.size() < largestCount) {
                console.notice(
                        directory + " is at version " + VersionId.abbreviate(id) + " on " + formatNames(members));
            }
        });
        if (!lacking.isEmpty()) {
            console.notice(directory + " is not on " + formatNames(List.copyOf(lacking)));
        }
    }

    private static String formatNames(List<String> members) {
        return Format.names(members) + (members.size() > Format.NAMES_MAX ? " (see --json)" : "");
    }
}
