package dev.banyan.server.cli.download;

import dev.banyan.overlay.files.fetch.cache.Pins;
import dev.banyan.server.admin.json.PinReport;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.options.TargetOptions;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan pin}: lists and removes pins, which protect {@link PreloadCommand}'s content from eviction. */
@Command(
        name = "pin",
        description = {
            "List and remove the pins of preloaded content.",
            "'banyan preload' pins an image, a model, a list or a URL on its recipients. Their caches do not evict it until the pin is"
                    + " removed or replaced."
        },
        footer = {"banyan pin list", "banyan pin remove ghcr.io/team/app:1.2"})
public final class PinCommand extends AdminCommand {
    private static final int MEMBERS_SHOWN = 5;

    @Command(
            name = "list",
            description = {
                "List the pins of all members.",
                "Content is missing if its preload is running or has failed. The exit code is 1 if a member does not respond."
            },
            footer = {"banyan pin list", "banyan pin list ghcr.io/team/"})
    void list(
            @Parameters(
                            paramLabel = "PREFIX",
                            arity = "0..1",
                            description = "List only the names that start with this.")
                    @Nullable
                    String prefix,
            @Option(names = "--json", description = "Print the result as one JSON object.") boolean json) {
        PinReport.Listed report = node.client().storage().pins(prefix == null ? "" : prefix);
        Map<Pins.Summary, List<String>> holders =
                new TreeMap<>(Comparator.comparing(Pins.Summary::name).thenComparing(Pins.Summary::toString));
        report.members().forEach((member, listing) -> {
            listing.pins()
                    .forEach(pin ->
                            holders.computeIfAbsent(pin, _ -> new ArrayList<>()).add(member));
            if (listing.omitted() > 0) {
                console.notice(member + " has " + listing.omitted() + " more pins; narrow the list with a prefix");
            }
        });
        Table<Pins.Summary> table = new Table<>(holders.keySet())
                .name("name", Pins.Summary::name)
                .text("version", 2, pin -> shortVersion(pin.version()))
                .number("files", 1, Pins.Summary::files)
                .number("size", 0, pin -> Format.bytes(pin.bytes()))
                .number("missing", 0, pin -> pin.missingBytes() == 0 ? "" : Format.bytes(pin.missingBytes()))
                .name("members", pin -> Format.names(holders.getOrDefault(pin, List.of()), MEMBERS_SHOWN));
        console.printResult(
                json, report, () -> (holders.isEmpty() ? List.of("no pins") : table.lines(console.resultColumns())));
        requireAllResponded(report.unsupported(), report.unreported());
    }

    @Command(
            name = "remove",
            description = {
                "Unpin content on all or selected members.",
                "The content stays cached until its space is needed. Files that another pin shares remain pinned. A member that is"
                        + " down keeps its pin."
            },
            footer = {"banyan pin remove ghcr.io/team/app:1.2", "banyan pin remove model --where role=web"})
    void remove(
            @Parameters(paramLabel = "NAME", description = "A name from 'banyan pin list'.") String name,
            @Mixin TargetOptions targets,
            @Option(names = "--json", description = "Print the result as one JSON object.") boolean json) {
        PinReport.Removed report = node.client().storage().unpin(name, targets.members(console, node.client()));
        if (json) {
            console.printJson(report);
        } else if (!report.removed().isEmpty()) {
            console.print("unpinned " + name + " on " + Format.names(report.removed()));
        }
        requireAllResponded(report.unsupported(), report.unreported());
        if (report.removed().isEmpty()) {
            throw new CommandFailedException("no selected member has a pin named '" + name + "'; 'banyan pin list"
                    + node.asArguments() + "' lists the names");
        }
    }

    /** Abbreviates a model's commit or an image's digest to 12 digits. */
    private static String shortVersion(String version) {
        return version.replaceFirst("^(?:\\w+:)?(\\p{XDigit}{12}).*", "$1");
    }

    private void requireAllResponded(List<String> unsupported, List<String> unreported) {
        if (!unsupported.isEmpty()) {
            console.notice("skipped " + Format.names(unsupported) + ": an earlier release, which has no pins");
        }
        if (!unreported.isEmpty()) {
            throw new CommandFailedException(
                    "no confirmation from " + Format.names(unreported) + "; repeat the command");
        }
    }
}
