package dev.banyan.server.admin.registry;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.storage.NoSpaceException;
import dev.banyan.overlay.base.text.NameList;
import dev.banyan.overlay.deploy.core.PushedImage;
import dev.banyan.overlay.deploy.image.ImageCommands;
import dev.banyan.server.admin.image.NodeImages;
import dev.banyan.server.admin.image.PushProgress;
import dev.banyan.server.admin.json.PushReport;
import dev.banyan.server.admin.registry.RegistryException.Code;
import dev.banyan.server.mirror.common.Status;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits until pushes and removals of images are in effect on the members. Blocking; thread-safe. */
record DeliveryWaiter(ImageCommands commands) {
    /** How long a request waits for one step. After a timeout, the members still carry out the step. */
    static final Duration TIMEOUT = Duration.ofMinutes(15);

    private static final Duration POLL_MIN = Duration.ofMillis(20);
    private static final Duration POLL_MAX = Duration.ofMillis(500);
    private static final int NAMES_SHOWN_MAX = 5;

    /**
     * Waits a few seconds at most until all members know of the push, and then until those that run Banyan 0.3.0 have
     * stored the images. It is no failure if a later push moves their tag meanwhile.
     */
    void awaitPullable(List<PushedImage> pushed) throws NoSpaceException, InterruptedException {
        List<String> oldReleaseMembers = await(commands.awaitPushesKnown());
        if (!oldReleaseMembers.isEmpty()) {
            awaitCopies(pushed, oldReleaseMembers);
        }
    }

    /** Waits for the members that run Banyan 0.3.0, which serve the previous image until they store the new one. */
    private void awaitCopies(List<PushedImage> pushed, List<String> oldReleaseMembers)
            throws NoSpaceException, InterruptedException {
        PushProgress progress = new PushProgress();
        long startNanos = System.nanoTime();
        long pauseMillis = POLL_MIN.toMillis();
        while (true) {
            List<PushReport.Member> members =
                    NodeImages.members(await(commands.states(currentRecords(pushed), true))).stream()
                            .filter(member -> oldReleaseMembers.contains(member.name()))
                            .toList();
            progress.update(System.nanoTime(), members);
            if (progress.hasEnded() || System.nanoTime() - startNanos > TIMEOUT.toNanos()) {
                break;
            }
            TimeUnit.MILLISECONDS.sleep(pauseMillis + members.size());
            pauseMillis = Math.min(POLL_MAX.toMillis(), pauseMillis * 3 / 2);
        }
        Optional<String> failure = progress.failure(0);
        if (failure.isPresent() && !progress.members().isEmpty()) {
            throw refusal(failure.get() + ": " + describeUnready(progress)
                    + "; it stays recorded, and 'banyan image status' shows the members");
        }
    }

    /** Looks the pushed images up in the catalog again, because a concurrent push of the same image replaces their records. */
    private List<PushedImage> currentRecords(List<PushedImage> pushed) {
        PushedImage firstImage = pushed.getFirst();
        return commands.catalog().of(firstImage.repository()).stream()
                .filter(image -> image.equals(firstImage) || image.repeats(firstImage))
                .findFirst()
                .map(image -> commands.catalog().ofPush(image.push().id()))
                .filter(images -> !images.isEmpty())
                .orElseThrow(() -> refusal("the image was removed or has expired before the members had it"));
    }

    private static String describeUnready(PushProgress progress) {
        return NameList.abbreviated(
                progress.members().stream()
                        .filter(member -> !member.state().equals("READY"))
                        .map(member -> member.name() + " ("
                                + (member.detail().isEmpty()
                                        ? member.state().toLowerCase(Locale.ROOT)
                                        : NoSpaceException.withoutUsage(member.detail()))
                                + ")")
                        .toList(),
                NAMES_SHOWN_MAX);
    }

    static <T> T await(CompletableFuture<T> step) throws NoSpaceException, InterruptedException {
        try {
            return step.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw refusal("the node has not finished within " + TIMEOUT.toMinutes() + " minutes; see its log");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RegistryException precondition) {
                throw precondition;
            }
            if (e.getCause() instanceof OverlayException refused) {
                if (refused.getCause() instanceof NoSpaceException full) {
                    throw full;
                }
                throw refusal(String.valueOf(refused.getMessage()));
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    /** Uses status 409, because Docker and podman do not show the message of a 5xx response. */
    private static RegistryException refusal(String message) {
        return new RegistryException(Status.CONFLICT, Code.DENIED, message);
    }
}
