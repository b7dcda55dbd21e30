package dev.banyan.server.cli.image;

import dev.banyan.server.admin.json.ImageLine;
import dev.banyan.server.admin.json.PushReport;
import dev.banyan.server.cli.BaseCommand;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.UsageException;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.mirror.pushed.PushedName;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan image}: distributes container images to members without a registry, and manages them. */
@Command(
        name = "image",
        description = {
            "Push container images to members, without a registry.",
            "Each member serves pushed images to its own runtime as localhost:PORT/NAME:TAG, where PORT is its banyan.mirror.port."
        },
        subcommands = PushCommand.class,
        footer = {"banyan image push shop.tar --where role=web", "banyan image list"})
public final class ImageCommand extends BaseCommand {

    @Command(
            name = "list",
            description = {
                "List the pushed images.",
                "Shows those of this node and of the deployers in its banyan.deploy.from, the newest first."
            },
            footer = {"banyan image list", "banyan image list shop --json"})
    void list(
            @Parameters(paramLabel = "REPOSITORY", arity = "0..1", description = "Show only this repository.") @Nullable
                    String repository,
            @Option(names = "--json", description = "Print a JSON array.") boolean json,
            @Mixin NodeOptions node) {
        Optional<PushedName> typedName = Optional.ofNullable(repository).map(ImageCommand::parseName);
        AdminClient client = node.localOrRemoteClient(console);
        String repositoryFilter =
                typedName.map(name -> client.nameOnNode(name).repository()).orElse("");
        List<ImageLine> images = client.images().list().stream()
                .filter(image ->
                        repositoryFilter.isEmpty() || image.repository().equals(repositoryFilter))
                .toList();
        if (json) {
            console.printJson(images);
        } else if (images.isEmpty()) {
            console.note("no images have been pushed by this node or by those in its banyan.deploy.from");
        } else {
            console.print(ImageText.table(images));
        }
    }

    @Command(
            name = "status",
            description = {
                "Show which members serve an image.",
                "Asks the targets of its last push. The exit code is 0 only if all that are online serve it."
            },
            footer = {"banyan image status shop:1.2"})
    void status(
            @Parameters(paramLabel = "IMAGE", description = "NAME:TAG or NAME@DIGEST.") String image,
            @Option(names = "--json", description = "Print a JSON object.") boolean json,
            @Mixin NodeOptions node) {
        PushedName typedName = parseName(image);
        AdminClient client = node.localOrRemoteClient(console);
        PushedName nameOnNode = client.nameOnNode(typedName);
        ImageLine found = client.images().list().stream()
                .filter(one -> one.repository().equals(nameOnNode.repository())
                        && List.of(one.tag(), one.digest()).contains(nameOnNode.reference()))
                .findFirst()
                .orElseThrow(() -> new CommandFailedException(
                        nameOnNode + " has not been pushed; 'banyan image list' shows the images"));
        PushReport report = client.images().status(found.push(), found.digest().equals(nameOnNode.reference()));
        report.notes().forEach(console::notice);
        if (json) {
            console.printJson(report);
        } else {
            report.images()
                    .forEach(one -> console.notice("status of " + ImageText.name(one) + ImageText.selectorClause(one)));
            ImageText.members(report.members()).forEach(console::print);
        }
        Set<String> onlineStates = report.members().stream()
                .map(PushReport.Member::state)
                .filter(state -> !state.equals("OFFLINE"))
                .collect(Collectors.toSet());
        if (!onlineStates.equals(Set.of("READY"))) {
            throw new CommandFailedException(
                    onlineStates.isEmpty()
                            ? "no target of " + nameOnNode + " is online"
                            : "not all targets serve " + nameOnNode);
        }
    }

    @Command(
            name = "remove",
            description = {
                "Remove a pushed image from all members.",
                "Its platforms and signatures go with it. The earlier images of its tag remain available by digest. Runtimes keep what they have pulled."
            },
            footer = {"banyan image remove shop:1.2", "banyan image remove shop --all-tags"})
    void remove(
            @Parameters(paramLabel = "IMAGE", description = "NAME:TAG or NAME@DIGEST.") String image,
            @Option(names = "--all-tags", description = "Remove the whole repository NAME.") boolean allTags,
            @Option(names = "--json", description = "Print the removed images as a JSON array.") boolean json,
            @Mixin NodeOptions node) {
        PushedName typedName = parseName(image);
        AdminClient client = node.localOrRemoteClient(console);
        PushedName nameOnNode = client.nameOnNode(typedName);
        List<ImageLine> removed =
                client.images().remove(nameOnNode.equals(typedName) ? image : nameOnNode.toString(), allTags);
        if (json) {
            console.printJson(removed);
        } else {
            removed.forEach(one -> console.print("removed " + ImageText.name(one)));
        }
    }

    private static PushedName parseName(String image) {
        return UsageException.validating(() -> PushedName.parse(image));
    }
}
