package dev.banyan.server.cli.image;

import dev.banyan.overlay.Selector;
import dev.banyan.overlay.deploy.core.ImageCatalog;
import dev.banyan.server.admin.image.PushProgress;
import dev.banyan.server.admin.json.ImageRequest;
import dev.banyan.server.admin.json.PushReport;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.UsageException;
import dev.banyan.server.cli.Waiting;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.ImageClient;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.options.LabelCheck;
import dev.banyan.server.cli.options.TargetOptions;
import dev.banyan.server.cli.options.WaitArguments;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.transfer.SavingsText;
import dev.banyan.server.mirror.pushed.PushedName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan image push}: uploads images to the node, and waits until the members serve them. */
@Command(
        name = "push",
        description = {
            "Push the images of an archive to members.",
            "Members need banyan.mirror.port, a receive directory, and this node in banyan.deploy.from. Those that are offline, or match the selector later, catch up from any member that has the images. No hook runs.",
            "The exit code is 0 only if the targets that are online serve the images. --timeout starts when FILE has been read, and includes the upload to a remote node. With --detach, the command returns when the tags are recorded, and the node must run until a member has the images."
        },
        footer = {
            "docker save shop:1.2 | banyan image push - --where role=web",
            "banyan image push ./oci-layout --tag shop:1.2 --tag shop:latest --keep 30"
        })
final class PushCommand extends AdminCommand implements Runnable {
    private static final long POLL_MILLIS_MIN = 20;
    private static final long POLL_MILLIS_MAX = 250;

    @Parameters(
            paramLabel = "FILE",
            description =
                    "A 'docker save' or OCI archive, which may be gzipped; an OCI layout directory; or - for stdin.")
    private Path file = Path.of("-");

    @Option(
            names = "--tag",
            paramLabel = "NAME:TAG",
            description = "Push the image under this name; repeatable (default: the names in FILE).")
    private List<String> tags = List.of();

    @Option(names = "--image", paramLabel = "NAME", description = "Push only this image of FILE (default: all).")
    private String image = "";

    @Option(
            names = "--where",
            paramLabel = "SELECTOR",
            description =
                    "Target the members whose labels meet all of these conditions, now or later, such as role=web,zone!=b (default: that of the last push; at first, all members).")
    private List<String> where = List.of();

    @Option(names = "--all-members", description = "Target all members, whatever the last selector was.")
    private boolean allMembers;

    @Option(
            names = "--keep",
            paramLabel = "N",
            description =
                    "Keep the last N images of the repository with this selector, with all their tags, and remove older ones; 'all' keeps all (default: as in the last push; at first, all are kept).")
    private @Nullable String keep;

    @Option(names = "--pin", description = "Exempt these tags from --keep, until they are removed.")
    private boolean pin;

    @Option(
            names = "--max-failures",
            paramLabel = "N",
            description = "Succeed even if up to N members refuse or fail (default: 0).")
    private int maxFailures;

    @Mixin
    private final WaitArguments waitArguments = new WaitArguments();

    @Option(names = "--json", description = "Print the final state as a JSON object.")
    private boolean json;

    @Override
    public void run() {
        ImageRequest request = request();
        ImageClient.Archive archive = ImageSource.of(file);
        AdminClient admin = node.localOrRemoteClient(console);
        admin.setWaitLimit(waitArguments.limit());
        TargetOptions.selector(where).ifPresent(it -> LabelCheck.checkBeforeStoring(it, console, admin));
        ImageClient client = admin.images();
        PushReport pushed = client.push(archive, file.toString().equals("-") ? "stdin" : file.toString(), request);
        pushed.notes().forEach(console::notice);
        if (!json) {
            pushed.images()
                    .forEach(one ->
                            console.print("pushing " + ImageText.name(one) + " (" + Format.bytes(one.bytes()) + ")"));
            pushed.expired().forEach(one -> console.print("expired " + ImageText.name(one)));
        }
        boolean detach = waitArguments.detaches();
        PushProgress progress = new PushProgress();
        PushReport lastReport = detach
                ? pushed
                : awaitPush(
                        client,
                        pushed.images().getFirst().push(),
                        progress,
                        admin.remainingWait(waitArguments.limit()));
        List<String> notes = new ArrayList<>(pushed.notes());
        if (!detach) {
            lastReport.notes().forEach(console::notice);
            notes.addAll(lastReport.notes());
        }
        if (json) {
            console.printJson(
                    new PushReport(pushed.images(), pushed.expired(), notes, progress.members(), lastReport.savings()));
        } else {
            ImageText.members(progress.members()).forEach(console::print);
            SavingsText.of(lastReport.savings()).ifPresent(console::notice);
        }
        String author = pushed.images().getFirst().author();
        if (progress.isOnlyOn(author)) {
            console.notice("warning: only " + author
                    + " has the image, so other members can catch up only while it runs; check 'banyan member list'");
        }
        Optional<String> failure = progress.failure(maxFailures);
        if (!detach && failure.isPresent()) {
            throw new CommandFailedException(
                    failure.get() + "; it stays recorded, and 'banyan image status' shows the members");
        }
    }

    private ImageRequest request() {
        TargetOptions.requireNoSelector(allMembers, spec);
        if (maxFailures < 0) {
            throw new UsageException("--max-failures must be 0 or more, was " + maxFailures);
        }
        tags.forEach(tag -> UsageException.validating(() -> PushedName.parseTag(tag)));
        return new ImageRequest(
                tags,
                image,
                TargetOptions.selector(where).map(Selector::toString).orElse(""),
                allMembers,
                keep == null ? OptionalInt.empty() : OptionalInt.of(keepCount(keep)),
                pin,
                maxFailures);
    }

    private int keepCount(String text) {
        if (text.equals("all")) {
            return ImageRequest.KEEP_ALL;
        }
        if (!text.matches("[1-9][0-9]{0,8}") || Integer.parseInt(text) > ImageCatalog.KEEP_MAX) {
            throw new UsageException("--keep must be 1 to " + ImageCatalog.KEEP_MAX + " or 'all', was " + text);
        }
        return Integer.parseInt(text);
    }

    /** Polls the push until it ends or the timeout passes, and returns the last report. */
    private PushReport awaitPush(ImageClient client, String pushId, PushProgress progress, Optional<Duration> timeout) {
        long startNanos = System.nanoTime();
        for (long pauseMillis = POLL_MILLIS_MIN; ; pauseMillis = Math.min(POLL_MILLIS_MAX, pauseMillis * 3 / 2)) {
            PushReport report = client.status(pushId, false);
            List<PushReport.Member> members = report.members();
            long nowNanos = System.nanoTime();
            progress.update(nowNanos, members);
            if (progress.hasEnded()
                    || timeout.filter(limit ->
                                    Duration.ofNanos(nowNanos - startNanos).compareTo(limit) >= 0)
                            .isPresent()) {
                return report;
            }
            // Add a millisecond per member, because each poll queries the members.
            Waiting.pause(Duration.ofMillis(pauseMillis + members.size()));
        }
    }
}
