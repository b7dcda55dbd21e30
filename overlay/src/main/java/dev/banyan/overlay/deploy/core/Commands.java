package dev.banyan.overlay.deploy.core;

import dev.banyan.overlay.text.NameList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The commands of an operator. Each returns the generation to add to the ledger, or throws {@link CommandRefusedException}.
 *
 * @param name of the deployment
 * @param self the node that executes the command
 * @param survey taken just before, with the selector that applies after the command
 */
public record Commands(String name, String self, Ledger ledger, Survey survey) {
    private static final int NAMES_MAX = 5;

    /**
     * The parts of an intent that do not follow from the ledger.
     *
     * @param id unique
     * @param createdMillis wall clock, for display
     */
    public record Stamp(String id, long createdMillis, String message) {}

    /** Checks that most targets follow a generation that this node knows. Otherwise they would ignore its command, or lose their stable version. */
    public void requireUpToDate() {
        List<String> tokens = survey.targets().values().stream()
                .map(Report::token)
                .filter(token -> !token.isEmpty())
                .toList();
        if (2
                        * tokens.stream()
                                .filter(token ->
                                        ledger.generations().stream().noneMatch(one -> token.startsWith(one.id())))
                                .count()
                > tokens.size()) {
            throw new CommandRefusedException("the members follow a deployment of " + name + " that " + self
                    + " does not know; list all deployers in banyan.deploy.from on " + self
                    + " or, if it has just started, try again");
        }
    }

    /** Checks that most of the members concerned accept commands from this node. */
    public void requireAuthorised() {
        List<String> refusing = survey.in(Report.State.REFUSED);
        if (refusing.size() > survey.targets().size()) {
            throw refusedBy(refusing, "run the command on a node that they follow");
        }
    }

    private CommandRefusedException refusedBy(List<String> members, String alternative) {
        return new CommandRefusedException(listed(members) + " refused the command for " + name + ": "
                + Objects.requireNonNull(survey.reports().get(members.get(0))).detail() + ", or " + alternative);
    }

    /** Checks that a deployment may start, before its content is read. */
    public void requireDeployable(String selector, Strategy strategy, boolean supersede) {
        Strategy.Gate gate = strategy.gate();
        int responding = survey.targets().size();
        int known = targets().known();
        Generation running =
                ledger.live().filter(head -> !head.phase().isFinal()).orElse(null);
        if (running != null && !supersede) {
            throw new CommandRefusedException(
                    "generation " + running.intent().number() + " of " + name + " is still being rolled out by "
                            + running.progress().turn().driver()
                            + "; wait for it, resume it, roll it back, or deploy with --supersede");
        }
        // A node that is cut off may add one generation to those that the others know. With two, it would get ahead of
        // their rollback.
        if (!gate.isReachable(responding, known)
                && !ledger.head().map(Commands::isReplicated).orElse(true)) {
            throw new CommandRefusedException("cannot deploy " + name + ": only " + responding + " of " + known
                    + " known targets respond; restore the connection, or lower --min-reachable");
        }
        List<String> refusing = survey.in(Report.State.REFUSED);
        if (refusing.size() > gate.maxFailures() || (!refusing.isEmpty() && known == 0)) {
            throw refusedBy(refusing, "select other members with --where");
        }
        if (known == 0 && gate.minReachable() > 0) {
            throw new CommandRefusedException((selector.isEmpty()
                            ? "this node knows no member that follows its deployments"
                            : "no member matches " + selector)
                    + "; check 'banyan members', or wait for the first target with --min-reachable 0");
        }
    }

    /** Whether a finished rollout has shown that enough targets have its record. */
    private static boolean isReplicated(Generation head) {
        return head.intent().kind() == Intent.Kind.DEPLOY
                && (head.phase() == Progress.Phase.COMPLETE
                        || (head.phase() == Progress.Phase.ABORTED
                                && head.progress().waves().count() > 0));
    }

    /** The warning that the selector no longer matches some targets; empty if it matches all. */
    public Optional<String> droppedTargets() {
        Targets before = ledger.live().map(head -> head.progress().targets()).orElse(Targets.NONE);
        List<String> dropped = survey.in(Report.State.OTHER).stream()
                .filter(member -> before.missed().containsKey(member))
                .toList();
        return dropped.isEmpty()
                ? Optional.empty()
                : Optional.of("no longer selected, and keeping the version that is running there: " + listed(dropped));
    }

    /** Starts a rollout, which this node drives. */
    public Generation deploy(Stamp stamp, Content content, String selector, Strategy strategy, boolean supersede) {
        requireDeployable(selector, strategy, supersede);
        Optional<Content> stable = ledger.head().flatMap(Generation::lastStable);
        return start(
                intent(stamp, Intent.Kind.DEPLOY, selector, content, stable, strategy),
                Progress.Phase.RUNNING,
                strategy.waveSize(survey.targets().size()));
    }

    /**
     * Returns to a version that was stable. No driver is needed: members switch on their own, in batches.
     *
     * @param digits the beginning of a version ID; empty for the version before the desired one
     */
    public Generation rollback(Stamp stamp, Optional<String> digits) {
        Generation head = live();
        Content target = digits.map(this::stableVersion).orElseGet(() -> previous(head));
        Intent undone = head.intent();
        Intent intent = intent(
                stamp, Intent.Kind.ROLLBACK, head.lastStableSelector(), target, predecessor(target), undone.strategy());
        return start(intent, Progress.Phase.COMPLETE, head.progress().waves().limit());
    }

    private Content previous(Generation head) {
        if (head.phase() == Progress.Phase.ABORTED && head.intent().stable().isPresent()) {
            throw new CommandRefusedException("the last deployment of " + name
                    + " has already been rolled back; to go further back, choose a version from "
                    + "'banyan deployments history' with --version-id");
        }
        Optional<Content> previous =
                head.phase() == Progress.Phase.COMPLETE && head.intent().kind() == Intent.Kind.DEPLOY
                        ? predecessor(head.intent().desired())
                        : head.intent().stable();
        return previous.orElseThrow(() -> new CommandRefusedException(
                name + " has no earlier stable version; deploy one, or end the deployment with "
                        + "'banyan deployments remove', after which 'banyan rollback' applies to sent versions"));
    }

    /** The stable version that the last successful deployment of this one replaced. Deploying a version twice does not change it. */
    private Optional<Content> predecessor(Content content) {
        return ledger.generations().stream()
                .filter(one -> one.intent().kind() == Intent.Kind.DEPLOY
                        && one.phase() == Progress.Phase.COMPLETE
                        && one.intent().desired().equals(content))
                .flatMap(one -> one.intent().stable().stream())
                .filter(stable -> !stable.equals(content))
                .findFirst();
    }

    private Content stableVersion(String digits) {
        String prefix = digits.strip().toLowerCase(Locale.ROOT);
        List<Content> matching = ledger.generations().stream()
                .flatMap(one -> Stream.concat(one.lastStable().stream(), one.intent().stable().stream()))
                .filter(content -> !prefix.isEmpty() && content.version().startsWith(prefix))
                .toList();
        long versions = matching.stream().map(Content::version).distinct().count();
        if (versions != 1) {
            throw new CommandRefusedException((versions == 0 ? "no stable version" : "more than one version") + " of "
                    + name + " starts with '" + digits + "'; 'banyan deployments history' lists the versions");
        }
        return matching.get(0);
    }

    /** Ends the deployment. */
    public Generation remove(Stamp stamp, boolean deleteFiles) {
        Generation last = (deleteFiles
                        ? ledger.head().filter(head -> head.intent().kind() != Intent.Kind.PURGE)
                        : ledger.live())
                .orElseGet(this::live);
        Intent.Kind kind = deleteFiles ? Intent.Kind.PURGE : Intent.Kind.REMOVE;
        Intent intent = intent(
                stamp,
                kind,
                last.selector(),
                last.intent().desired(),
                Optional.empty(),
                last.intent().strategy());
        return new Generation(intent, initial(Progress.Phase.COMPLETE, 0, Targets.NONE));
    }

    /** Lets the open wave finish, and starts no other. */
    public Generation pause() {
        Generation head = unfinished("pause");
        Progress progress = head.progress();
        return head.phase().isDriven()
                ? head.with(progress.takenOver(self, Progress.Phase.PAUSED, progress.waves(), progress.targets()))
                : head;
    }

    /**
     * Makes this node the driver. Promotes a rollout that is held after its canaries, and retries the members of one that has failed.
     *
     * @param forgetOffline whether the targets that do not respond stop counting towards the reachable share
     */
    public Generation resume(boolean forgetOffline) {
        Generation head = unfinished("resume");
        Progress progress =
                head.phase() == Progress.Phase.FAILED ? head.progress().retried() : head.progress();
        Waves waves = head.phase() == Progress.Phase.HELD ? progress.waves().promote() : progress.waves();
        Targets targets = forgetOffline
                ? new Targets(progress.targets().updated(survey).aged().missed(), 0)
                : progress.targets();
        return head.with(progress.takenOver(self, Progress.Phase.RUNNING, waves, targets));
    }

    /** Has the members verify their files, restore modified ones, and retry a failed activation. */
    public Generation repair() {
        Generation head = live();
        if (!head.phase().isFinal()) {
            throw new CommandRefusedException(
                    "cannot repair " + name + " during a rollout; wait for it, resume it, or roll it back");
        }
        Progress progress = head.progress().retried();
        return head.with(progress.takenOver(
                self, head.phase(), progress.waves(), progress.targets().updated(survey)));
    }

    private Generation live() {
        return ledger.live()
                .orElseThrow(() -> new CommandRefusedException(
                        name + " is not deployed; 'banyan deployments' lists the deployments"));
    }

    private Generation unfinished(String verb) {
        Generation head = live();
        if (head.phase().isFinal()) {
            throw new CommandRefusedException(
                    "cannot " + verb + " " + name + ": its rollout has ended; start another with 'banyan deploy'");
        }
        return head;
    }

    private Intent intent(
            Stamp stamp,
            Intent.Kind kind,
            String selector,
            Content desired,
            Optional<Content> stable,
            Strategy strategy) {
        long number = ledger.head().map(head -> head.intent().number()).orElse(0L) + 1;
        if (number > Intent.NUMBER_MAX) {
            throw new CommandRefusedException("the generation number of " + name
                    + " has reached its limit, which only a forged record can cause; remove "
                    + ledger.head().orElseThrow().intent().author() + " from banyan.deploy.from on all nodes");
        }
        return new Intent(
                number,
                stamp.id(),
                kind,
                self,
                stamp.createdMillis(),
                stamp.message(),
                selector,
                desired,
                stable,
                ledger.head()
                        .filter(head -> stable.isPresent())
                        .map(Generation::lastStableSelector)
                        .orElse(selector),
                strategy);
    }

    private Generation start(Intent intent, Progress.Phase phase, int limit) {
        return new Generation(intent, initial(phase, limit, targets()));
    }

    private Progress initial(Progress.Phase phase, int limit, Targets targets) {
        return new Progress(new Progress.Turn(1, self, 0), phase, 0, false, Waves.none(limit), targets, List.of());
    }

    /** Only a rollout that has succeeded shows that the members that missed it are gone, and not just cut off. */
    private Targets targets() {
        return ledger.head()
                .map(head ->
                        head.phase() == Progress.Phase.COMPLETE && head.intent().kind() == Intent.Kind.DEPLOY
                                ? head.progress().targets().aged()
                                : head.progress().targets())
                .orElse(Targets.NONE)
                .updated(survey);
    }

    private static String listed(List<String> members) {
        return NameList.abbreviated(members, NAMES_MAX);
    }
}
