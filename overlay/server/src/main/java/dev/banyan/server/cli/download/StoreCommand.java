package dev.banyan.server.cli.download;

import dev.banyan.overlay.base.storage.DurableBackup;
import dev.banyan.overlay.base.storage.PruneReport;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.fetch.cache.ContentCache.Item;
import dev.banyan.overlay.files.fetch.origin.core.SharingRules;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.admin.json.StorageReport;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.StorageBodies.PruneRequest;
import dev.banyan.server.admin.request.TopicBodies.BackupRequest;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.options.TargetOptions;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.ShellWord;
import dev.banyan.server.cli.text.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan store}: shows and frees a node's disk space, manages its cache, and backs up its messages. */
@Command(
        name = "store",
        description = {
            "Show and free disk space, and manage the cache.",
            "The cache (banyan.origin.directory) contains files and image layers downloaded from"
                    + " origins. When it reaches banyan.origin.limit, the least recently used entries are evicted, unless they are pinned."
                    + " 'list', 'verify' and 'remove' concern only the cache, and do not need a running node."
        },
        footer = {
            "banyan store usage",
            "banyan store prune --dry-run",
            "banyan store list",
            "banyan store remove https://example.org/model.bin"
        })
public final class StoreCommand extends AdminCommand {

    /**
     * A cache entry in the JSON result.
     *
     * @param content the cache key: a digest, or a URL with its length and version
     * @param whole false if only part of the content is cached
     */
    record Entry(String name, String content, long bytes, boolean whole, long usedSecondsAgo) {}

    private ContentCache openCache() {
        return node.contentCache()
                .orElseThrow(() -> new CommandFailedException(
                        "this node has no cache; set banyan.origin.directory or banyan.state-directory"));
    }

    @Command(
            name = "usage",
            description = {
                "Show the disk usage by kind and name.",
                "Evictable space is freed automatically when new content needs it. A layer that several images share counts once."
                        + " Small entries are summed; --json on their own node lists them all. The exit code is 1 if a member does not respond."
            },
            footer = {"banyan store usage", "banyan store usage --all", "banyan store usage --where role=web"})
    void usage(
            @Option(names = "--all", description = "Ask all members of the group.") boolean all,
            @Option(names = "--where", paramLabel = "SELECTOR", description = "Ask the members whose labels match.")
                    @Nullable
                    String where,
            @Option(names = "--json", description = "Print the result as one JSON object.") boolean json) {
        StorageReport report =
                node.client().storage().usage(all, TargetOptions.selector(where == null ? List.of() : List.of(where)));
        if (json) {
            console.printJson(report);
        } else if (all || where != null) {
            StorageText.of(report.members(), console.resultColumns()).forEach(console::print);
        } else {
            report.members()
                    .values()
                    .forEach(usage ->
                            StorageText.of(usage, console.resultColumns()).forEach(console::print));
        }
        if (!report.absent().isEmpty()) {
            console.notice("unreachable: " + Format.names(report.absent()));
        }
        if (!report.unreported().isEmpty()) {
            throw new CommandFailedException(
                    "no report from " + Format.names(report.unreported()) + ": not responding");
        }
    }

    @Command(
            name = "backup",
            description = {
                "Back up this node's messages of durable topics.",
                "The running node writes and verifies the file, so the user that runs the node needs write access to the directory. Messages that were stored before the command are included, and the positions of durable names are not. To restore the file, see the guide to durable topics."
            },
            footer = {"banyan store backup /var/lib/banyan/messages-monday.db"})
    void backup(
            @Parameters(paramLabel = "FILE", description = "The file to create.") Path file,
            @Option(names = "--json", description = "Print the result as one JSON object.") boolean json) {
        BackupRequest request = new BackupRequest(file.toAbsolutePath().toString());
        DurableBackup backup = node.client().postDeferred("/v1/durable/backup", request, DurableBackup.class);
        console.printResult(
                json,
                backup,
                () -> List.of("backed up the store to " + backup.path() + " (messages: " + backup.messages()
                        + ", size: " + Format.bytes(backup.bytes()) + ")"));
    }

    @Command(
            name = "prune",
            description = {
                "Delete unneeded content on this node.",
                "Keeps current versions, their rollback targets, retained versions and images, received files and shared paths. It also keeps a"
                        + " version that a process uses, but only root sees the processes of other users."
            },
            footer = {"banyan store prune --dry-run", "banyan store prune --kind cache,sent"})
    void prune(
            @Option(
                            names = "--kind",
                            paramLabel = "KIND",
                            split = ",",
                            description =
                                    "What to delete: version, image, partial, sent, cache, or unshared for the files that applications"
                                            + " wrote into pruned versions (default: version,image,partial).")
                    @Nullable
                    List<String> kinds,
            @Option(names = "--dry-run", description = "Only list what would be deleted.") boolean dryRun,
            @Option(names = "--json", description = "Print the result as one JSON object.") boolean json) {
        PruneRequest request = new PruneRequest(Optional.ofNullable(kinds), dryRun);
        try {
            request.selectedKinds();
        } catch (BadRequestException e) {
            throw CommandFailedException.usage(String.valueOf(e.getMessage()));
        }
        PruneReport report = node.client().postDeferred("/v1/storage/prune", request, PruneReport.class);
        console.printResult(json, report, () -> StorageText.of(report, console.resultColumns()));
        if (!report.failures().isEmpty()) {
            throw new CommandFailedException(report.failures().getFirst()
                    + (report.failures().size() > 1
                            ? ", and " + (report.failures().size() - 1) + " more"
                            : "")
                    + "; delete it as its owner");
        }
    }

    @Command(
            name = "list",
            description = {"List the cache entries.", "The most recently used entry is listed last."},
            footer = {"banyan store list"})
    void list(@Option(names = "--json", description = "Print the result as a JSON array.") boolean json) {
        Instant now = Instant.now();
        List<Item> items = listItems(openCache());
        if (json) {
            console.printJson(items.stream()
                    .map(item ->
                            new Entry(item.name(), item.key(), item.bytes(), item.whole(), secondsSinceUse(item, now)))
                    .toList());
        } else if (items.isEmpty()) {
            console.print("the cache is empty");
            console.notice("'banyan store usage" + node.asArguments() + "' shows versions, images and other content");
        } else {
            console.print(new Table<>(items)
                    .name(
                            "name",
                            item -> item.name().isEmpty()
                                    ? item.path().getFileName().toString()
                                    : item.name())
                    .number("size", 0, item -> Format.bytes(item.bytes()))
                    .text("", 0, item -> item.whole() ? "" : "partial")
                    .number("last used", 1, item -> Format.duration(Duration.between(item.used(), now)) + " ago")
                    .name("cache key", item -> item.key().equals(item.name()) ? "" : item.key()));
        }
    }

    private static long secondsSinceUse(Item item, Instant now) {
        return Math.max(0, Duration.between(item.used(), now).toSeconds());
    }

    @Command(
            name = "verify",
            description = {
                "Verify cache entries and delete corrupt ones.",
                "Reads every entry whose digest is known. The exit code is 1 if any entry was corrupt."
            },
            footer = {"banyan store verify"})
    void verify() {
        ContentCache cache = openCache();
        int valid = 0;
        int corrupt = 0;
        List<Item> items = listItems(cache);
        for (Item item : items) {
            ContentCache.Integrity integrity = checkIntegrity(cache, item);
            if (integrity == ContentCache.Integrity.RIGHT) {
                valid++;
            } else if (integrity == ContentCache.Integrity.WRONG) {
                corrupt++;
                remove(cache, item);
                console.print("removed corrupt entry " + item.key());
            }
        }
        int unknown = items.size() - valid - corrupt;
        console.print(valid + " valid, " + corrupt + " corrupt, " + unknown + " without a known digest");
        if (corrupt > 0) {
            throw new CommandFailedException("the cache had corrupt entries; check the disk");
        }
    }

    private static ContentCache.Integrity checkIntegrity(ContentCache cache, Item item) {
        try {
            return cache.checkIntegrity(item);
        } catch (IOException e) {
            throw new CommandFailedException("cannot read " + item.path() + ": " + e, e);
        }
    }

    private static void remove(ContentCache cache, Item item) {
        if (!cache.remove(item)) {
            throw new CommandFailedException("cannot remove " + item.path() + "; the log shows the cause");
        }
    }

    @Command(
            name = "remove",
            description = {"Remove entries from the cache.", "This is safe while the node is running."},
            footer = {"banyan store remove https://example.org/model.bin"})
    void remove(
            @Parameters(
                            paramLabel = "ENTRY",
                            arity = "1..*",
                            description = "A name or digest from 'banyan store list', or a URL.")
                    List<String> entries) {
        ContentCache cache = openCache();
        List<Item> items = listItems(cache);
        SharingRules rules = node.originSettings().http().sharing();
        for (String argument : entries) {
            Optional<HttpUrl> url = urlOf(argument);
            String displayName = url.map(HttpUrl::toString).orElse(argument);
            // An argument with "?#" is a cache key already: its query has been hashed.
            String key = url.filter(_ -> !argument.contains("?#"))
                    .map(rules::address)
                    .orElse(argument);
            List<Item> matching = items.stream()
                    .filter(item -> matches(item, key) || item.key().equals(rules.upgradeKey(argument)))
                    .toList();
            if (matching.isEmpty()) {
                throw new CommandFailedException("no cache entry matches '" + displayName + "'; 'banyan store list"
                        + node.asArguments() + "' lists the entries");
            }
            Optional<String> pin = matching.stream()
                    .flatMap(item -> cache.pins().nameOfPinContaining(item.path()).stream())
                    .findFirst();
            if (pin.isPresent()) {
                throw new CommandFailedException("'" + displayName + "' is pinned; first run 'banyan pin remove "
                        + ShellWord.of(pin.get()) + node.asArguments() + "'");
            }
            for (Item item : matching) {
                remove(cache, item);
                console.print("removed " + displayName + ", " + Format.bytes(item.bytes()));
            }
        }
    }

    private static Optional<HttpUrl> urlOf(String text) {
        try {
            return Optional.of(HttpUrl.parse(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the entries with their keys in the current format, because the keys of earlier releases can hold secrets. */
    private List<Item> listItems(ContentCache cache) {
        SharingRules rules = node.originSettings().http().sharing();
        return cache.items().stream()
                .map(item -> new Item(
                        item.path(),
                        rules.upgradeKey(item.key()),
                        item.name(),
                        item.bytes(),
                        item.used(),
                        item.whole()))
                .toList();
    }

    private static boolean matches(Item item, String text) {
        return item.name().equals(text)
                || item.key().equals(text)
                || item.key().startsWith(text + " ")
                || item.path().getFileName().toString().equals(text);
    }
}
