package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs the migration hooks assigned to one member, each at most once. Part of {@link Follower}. */
public final class Migrator {
    /**
     * The number of runs to remember. One is not enough: concurrent generations can alternate as the head, and a
     * generation whose run has been forgotten would be migrated again.
     */
    private static final int RUNS_MAX = 4;

    /**
     * A run of the migration hook. The components are JSON fields on disk.
     *
     * @param state {@code UNKNOWN} from just before the hook starts until it is {@code DONE} or {@code FAILED}
     */
    public record Run(String id, Migration.State state, Follower.Result result) {}

    private final Follower.Actions actions;

    /** The latest first. */
    private List<Run> runs;

    private boolean running;

    Migrator(List<Run> stored, Follower.Actions actions) {
        this.runs = stored;
        this.actions = actions;
    }

    private static String id(Generation head) {
        return head.id() + "." + head.progress().migration().run();
    }

    private Optional<Run> findRun(Generation head) {
        return runs.stream().filter(run -> run.id().equals(id(head))).findFirst();
    }

    /** Starts the migration of a generation, unless it has been started before or another one is running. */
    void start(Generation head, String previousVersion) {
        if (!running && findRun(head).isEmpty()) {
            running = true;
            Run run = new Run(
                    id(head),
                    Migration.State.UNKNOWN,
                    new Follower.Result("the node stopped during the migration", List.of()));
            runs = Stream.concat(Stream.of(run), runs.stream()).limit(RUNS_MAX).toList();
            actions.migrate(head.intent(), previousVersion);
        }
    }

    void migrationEnded(Follower.Result result, boolean isOutcomeKnown) {
        running = false;
        Migration.State state = result.failure().isEmpty() ? Migration.State.DONE : Migration.State.FAILED;
        runs = Stream.concat(
                        Stream.of(new Run(
                                runs.getFirst().id(), isOutcomeKnown ? state : Migration.State.UNKNOWN, result)),
                        runs.stream().skip(1))
                .toList();
    }

    List<Run> runs() {
        return runs;
    }

    boolean isRunning() {
        return running;
    }

    /** Adds the state of a generation's migration to a report. */
    Report addStateTo(Report report, Generation head) {
        Run run = findRun(head).orElse(null);
        if (running
                || run == null
                || head.phase().isFinal()
                || head.progress().migration().state() == Migration.State.DONE) {
            return report.withFlagIf(Report.Flag.MIGRATING, running);
        }
        Report.Flag flag = switch (run.state()) {
            case DONE -> Report.Flag.MIGRATED;
            case FAILED -> Report.Flag.MIGRATION_FAILED;
            default -> Report.Flag.MIGRATION_UNKNOWN;
        };
        return (run.state() == Migration.State.DONE
                        ? report
                        : report.withState(
                                report.state(),
                                run.result().failure(),
                                run.result().output()))
                .withFlagIf(flag, true);
    }
}
