package dev.banyan.overlay.deploy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.deploy.core.Application;
import dev.banyan.overlay.deploy.core.Commands;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Follower;
import dev.banyan.overlay.deploy.core.ImageCatalog;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.PushedImage;
import dev.banyan.overlay.deploy.core.Report;
import dev.banyan.overlay.deploy.core.Survey;
import dev.banyan.overlay.deploy.records.ApplicationCodec;
import dev.banyan.overlay.deploy.records.DeploySettings;
import dev.banyan.overlay.deploy.records.DeploymentKey;
import dev.banyan.overlay.files.release.core.VersionId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses the {@link Application} (hooks and images) of a version that is about to be deployed, and checks that the targets can use it.
 * Methods throw {@link OverlayException} to refuse the deployment.
 */
record ApplicationChoice(DeploymentKey key, String selector, Ledger ledger, Survey survey, ImageCatalog catalog) {

    private Application runningApplication() {
        return ledger.applicationInScope(survey, selector);
    }

    /**
     * Chooses the application of a new build. If the options leave the hooks or the images unset, those of the running
     * version are inherited.
     */
    Application ofBuild(DeployOptions options) {
        return requireUsable(override(runningApplication(), options));
    }

    /**
     * Chooses the application of a version promoted from another environment. Its tested hooks and images are kept
     * unless the options override them; nothing is inherited from the running version.
     */
    Application ofPromoted(Application tested, DeployOptions options) {
        if (options.hooks().isEmpty()
                && tested.hooks().isEmpty()
                && !runningApplication().hooks().isEmpty()) {
            throw droppedByPromotion("hooks");
        }
        if (options.images().isEmpty()
                && tested.images().isEmpty()
                && !runningApplication().images().isEmpty()) {
            throw droppedByPromotion("images");
        }
        return requireUsable(override(tested, options));
    }

    private OverlayException droppedByPromotion(String part) {
        return new OverlayException(key + " runs a version with " + part
                + ", and the promoted one has none; deploy it with them first, or confirm with --no-" + part);
    }

    private Application override(Application base, DeployOptions options) {
        return new Application(
                options.hooks().map(ApplicationCodec::commandsByHookKey).orElse(base.hooks()),
                options.images()
                        .map(names ->
                                names.stream().map(this::resolve).distinct().toList())
                        .orElse(base.images()));
    }

    /** Returns notes that tell the user what the result of {@link #ofBuild} inherits or drops. */
    List<String> notes(Application chosen, DeployOptions options) {
        List<String> notes = new ArrayList<>();
        if (options.hooks().isEmpty() && !chosen.hooks().isEmpty()) {
            notes.add("keeping the hooks of the running version ("
                    + String.join(", ", chosen.hooks().keySet())
                    + "); the project file changes them, and --no-hooks removes them");
        }
        if (options.images().isEmpty() && !chosen.images().isEmpty()) {
            notes.add("keeping the images of the running version ("
                    + chosen.images().stream().map(Application.Image::toString).collect(Collectors.joining(", "))
                    + "); --image changes them, and --no-images removes them");
        }
        List<String> dropped = runningApplication().hooks().keySet().stream()
                .filter(hook -> !chosen.hooks().containsKey(hook))
                .toList();
        if (!dropped.isEmpty()) {
            notes.add("this version drops the hooks " + String.join(", ", dropped));
        }
        if (!chosen.hooks().isEmpty()
                && runningApplication().hooks().isEmpty()
                && !ledger.stable().assignments().isEmpty()) {
            notes.add(
                    "the running version has no hooks, so a rollback to it runs only those that the members configure");
        }
        return notes;
    }

    /** Resolves a tag to a digest. Fails if the tag points to different images on different targets. */
    private Application.Image resolve(String name) {
        int at = name.indexOf('@');
        if (at >= 0) {
            return new Application.Image(name.substring(0, at), name.substring(at + 1));
        }
        List<PushedImage> tagged = catalog.all().stream()
                .filter(image -> image.name().equals(name))
                .toList();
        if (tagged.isEmpty()) {
            throw unknownImage(name);
        }
        List<Application.Image> onTargets = survey.selectedMembers()
                .flatMap(member -> tagged.stream()
                        .filter(image -> survey.matches().test(member, image.selector()))
                        .limit(1))
                .map(Application.Image::of)
                .distinct()
                .toList();
        if (onTargets.size() > 1) {
            throw new OverlayException("cannot deploy " + key + ": " + name
                    + " points to different images on its targets; push it to all of them, or name a digest");
        }
        return onTargets.isEmpty() ? Application.Image.of(tagged.getFirst()) : onTargets.getFirst();
    }

    private OverlayException unknownImage(Object image) {
        return new OverlayException("cannot deploy " + key + ": the image " + image
                + " has not been pushed, or has expired; 'banyan image list' shows the pushed ones");
    }

    private Application requireUsable(Application chosen) {
        if (chosen.equals(Application.NONE)) {
            return chosen;
        }
        List<String> membersForbiddingHooks =
                survey.membersWhere(report -> report.state().isTarget() && !report.is(Report.Flag.APPLICATION_HOOKS));
        if (!membersForbiddingHooks.isEmpty()
                && Stream.of(Follower.Program.values()).anyMatch(chosen::definesHook)) {
            throw new OverlayException(
                    "cannot deploy " + key + " with its hooks: " + DeploySettings.APPLICATION_HOOKS
                            + " does not match its name on " + Commands.abbreviatedList(membersForbiddingHooks)
                            + "; add the name there and restart the node, select other members with --where, or rely on the members' own hooks with --no-hooks");
        }
        requireImagesPushed(chosen);
        return chosen;
    }

    void requireImagesPushed(Application chosen) {
        for (Application.Image image : chosen.images()) {
            List<PushedImage> pushes = catalog.entriesWithDigestOf(image);
            if (pushes.isEmpty()) {
                throw unknownImage(image);
            }
            List<String> lackingMembers = survey.selectedMembers()
                    .filter(member ->
                            pushes.stream().noneMatch(push -> survey.matches().test(member, push.selector())))
                    .toList();
            if (!lackingMembers.isEmpty()) {
                throw new OverlayException("cannot deploy " + key + ": the image "
                        + pushes.getFirst().name() + " has not been pushed to "
                        + Commands.abbreviatedList(lackingMembers)
                        + "; push it " + (selector.isEmpty() ? "without --where" : "with --where " + selector));
            }
        }
    }

    /**
     * Checks that a rollback to a version is possible, and returns any warnings. A rollback is refused if an image of
     * the version has expired, which can happen once the version is no longer retained.
     *
     * @param isConfirmed whether to allow the rollback even if it only switches the files, without restarting the
     *     service
     */
    List<String> checkRollback(Content destination, boolean isConfirmed) {
        for (Application.Image image : destination.application().images()) {
            if (catalog.entriesWithDigestOf(image).isEmpty()) {
                throw new OverlayException(
                        "cannot roll back " + key + " to version " + VersionId.abbreviate(destination.version())
                                + ": its image " + image + " has expired; push it again");
            }
        }
        if (!runningApplication().definesHook(Follower.Program.HOOK)
                || destination.application().definesHook(Follower.Program.HOOK)) {
            return List.of();
        }
        String version = VersionId.abbreviate(destination.version());
        String warning = "version " + version
                + " has no activate hook, so only members with banyan.receive.hook restart the service";
        if (!isConfirmed && survey.targets().values().stream().anyMatch(report -> !report.is(Report.Flag.CHECKED))) {
            throw new OverlayException("cannot roll back " + key + ": " + warning
                    + "; deploy the earlier build with hooks, or switch only the files with --version-id " + version);
        }
        return List.of(warning);
    }
}
