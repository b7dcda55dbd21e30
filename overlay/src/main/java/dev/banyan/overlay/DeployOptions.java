package dev.banyan.overlay;

import dev.banyan.tree.config.Durations;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Options for a deployment. Immutable. Each {@link Option} that has not been set is inherited from the last deployment. However,
 * {@link #maxFailures} is never inherited, and {@link #minReachable} is inherited only if it is above its default. The
 * defaults apply to a first deployment: all members are targets and activate together.
 *
 * <p>The {@code with} methods throw {@link IllegalArgumentException} for a value outside its range. Durations may be 0 to 24 hours.
 */
public final class DeployOptions {
    /** The maximum size of the commands of all hooks together, in bytes of UTF-8, plus one byte per word. */
    public static final int HOOK_BYTES_MAX = 2000;

    /** The maximum number of images of a version. */
    public static final int IMAGES_MAX = 16;

    private static final Pattern IMAGE_REFERENCE =
            Pattern.compile("[a-z0-9][a-z0-9._/-]{0,254}(:\\w[\\w.-]{0,127}|@sha256:[0-9a-f]{64})");

    private static final int MEMBERS_MAX = 1024;
    private static final int FAILURES_MAX = 200;
    private static final int SHARED_PATHS_MAX = 32;
    private static final int TEXT_CHARS_MAX = 200;
    private static final int SELECTOR_CHARS_MAX = 1000;
    private static final Duration DURATION_MAX = Duration.ofHours(24);

    /** The options that a deployment inherits unless they are set; see {@link DeployOptions} for the exceptions. */
    public enum Option {
        /** {@link DeployOptions#selector} */
        SELECTOR,
        /** {@link DeployOptions#canary} */
        CANARY,
        /** {@link DeployOptions#batch} */
        BATCH,
        /** {@link DeployOptions#interval} */
        INTERVAL,
        /** {@link DeployOptions#manualPromotion} */
        PROMOTION,
        /** {@link DeployOptions#bySite} */
        BY_SITE,
        /** {@link DeployOptions#minHealthy} */
        MIN_HEALTHY,
        /** {@link DeployOptions#healthTimeout} */
        HEALTH_TIMEOUT,
        /** {@link DeployOptions#bake} */
        BAKE,
        /** {@link DeployOptions#maxFailures} */
        MAX_FAILURES,
        /** {@link DeployOptions#rollbackOnFailure} */
        ON_FAILURE,
        /** {@link DeployOptions#minReachable} */
        MIN_REACHABLE,
        /** {@link DirectoryOptions#keepVersions} */
        KEEP_VERSIONS
    }

    /** The options that have been set. */
    private final Map<Option, Object> values = new EnumMap<>(Option.class);

    private boolean batchIsPercent;
    private boolean supersede;
    private List<String> shared = List.of();
    private List<String> unshared = List.of();
    private String message = "";
    private DirectoryOptions directory = DirectoryOptions.defaults();
    private Optional<Map<DeployHook, List<String>>> hooks = Optional.empty();
    private Optional<List<String>> images = Optional.empty();

    private DeployOptions() {}

    private DeployOptions(DeployOptions other) {
        values.putAll(other.values);
        batchIsPercent = other.batchIsPercent;
        supersede = other.supersede;
        shared = other.shared;
        unshared = other.unshared;
        message = other.message;
        directory = other.directory;
        hooks = other.hooks;
        images = other.images;
    }

    /** Returns the default options. */
    public static DeployOptions defaults() {
        return new DeployOptions();
    }

    private DeployOptions with(Option option, Object value) {
        DeployOptions copy = new DeployOptions(this);
        copy.values.put(option, value);
        return copy;
    }

    /** Returns whether an option has been set, even if to its default value. */
    public boolean isSet(Option option) {
        return option == Option.KEEP_VERSIONS
                ? directory.keepVersions() != DirectoryOptions.KEEP_VERSIONS_INHERITED
                : values.containsKey(option);
    }

    /** Returns the conditions that targets must meet; empty if the last deployment's selector is inherited, or after {@link #withAllMembers}. */
    public Optional<Selector> selector() {
        return values.get(Option.SELECTOR) instanceof Selector targets ? Optional.of(targets) : Optional.empty();
    }

    /** Returns the number of members that must be healthy before any other is activated; 0 by default. */
    public int canary() {
        return (int) values.getOrDefault(Option.CANARY, 0);
    }

    /** Returns the maximum size of a wave, in members or percent; 0, the default, for no limit. */
    public int batch() {
        return (int) values.getOrDefault(Option.BATCH, 0);
    }

    /** Returns whether {@link #batch} is a percentage of the targets. */
    public boolean batchIsPercent() {
        return batchIsPercent;
    }

    /** Returns the pause between waves; none by default. */
    public Duration interval() {
        return (Duration) values.getOrDefault(Option.INTERVAL, Duration.ZERO);
    }

    /** Returns whether the rollout waits for {@link Deployments#resume} after the canaries. */
    public boolean manualPromotion() {
        return (boolean) values.getOrDefault(Option.PROMOTION, false);
    }

    /** Returns whether waves go site by site. By default, each wave is spread over the sites. */
    public boolean bySite() {
        return (boolean) values.getOrDefault(Option.BY_SITE, false);
    }

    /** Returns how long a member's health check must pass without interruption; 5 s by default. */
    public Duration minHealthy() {
        return (Duration) values.getOrDefault(Option.MIN_HEALTHY, Duration.ofSeconds(5));
    }

    /** Returns how long after activation a member's health check may fail without marking the member as failed; 1 minute by default. */
    public Duration healthTimeout() {
        return (Duration) values.getOrDefault(Option.HEALTH_TIMEOUT, Duration.ofMinutes(1));
    }

    /** Returns the number of members that may fail without stopping the rollout; 0 by default. */
    public int maxFailures() {
        return (int) values.getOrDefault(Option.MAX_FAILURES, 0);
    }

    /** Returns whether a rollout that stops is rolled back, which is the default, rather than paused. */
    public boolean rollbackOnFailure() {
        return (boolean) values.getOrDefault(Option.ON_FAILURE, true);
    }

    /** Returns the percentage of the known targets that must respond for the rollout to proceed; 50 by default. */
    public int minReachable() {
        return (int) values.getOrDefault(Option.MIN_REACHABLE, 50);
    }

    /** Returns whether the deployment replaces a rollout in progress, rather than being refused. */
    public boolean supersede() {
        return supersede;
    }

    /** Returns the paths to share, sorted. Each links to storage outside the version, which survives deployments. */
    public List<String> shared() {
        return shared;
    }

    /** Returns the paths that stop being shared, sorted. */
    public List<String> unshared() {
        return unshared;
    }

    /** Returns the observation period after the last wave, in which failed members still stop the rollout; zero by default. */
    public Duration bake() {
        return (Duration) values.getOrDefault(Option.BAKE, Duration.ZERO);
    }

    /** Returns the message that describes the deployment in its history. */
    public String message() {
        return message;
    }

    /** Returns the options for reading a directory and retaining its versions. */
    public DirectoryOptions directory() {
        return directory;
    }

    /** Returns a copy whose targets are the members that match, now or later. */
    public DeployOptions withSelector(Selector targets) {
        requireInRange(
                "the length of the selector",
                0,
                SELECTOR_CHARS_MAX,
                targets.toString().length());
        return with(Option.SELECTOR, targets);
    }

    /** Returns a copy whose targets are all members, whatever the selector of the last deployment is. */
    public DeployOptions withAllMembers() {
        return with(Option.SELECTOR, "all members");
    }

    /** Returns a copy with 0 to 1,024 canaries. */
    public DeployOptions withCanary(int members) {
        return with(Option.CANARY, requireInRange("the number of canaries", 0, MEMBERS_MAX, members));
    }

    /** Returns a copy with this maximum wave size, which must be 1 to 1,024 members. */
    public DeployOptions withBatch(int members) {
        DeployOptions copy = with(Option.BATCH, requireInRange("the batch size", 1, MEMBERS_MAX, members));
        copy.batchIsPercent = false;
        return copy;
    }

    /** Returns a copy with a maximum wave size of 1 to 100 % of the targets, rounded down and clamped to 1 to 1,024 members. */
    public DeployOptions withBatchPercent(int percent) {
        DeployOptions copy = with(Option.BATCH, requireInRange("the batch percentage", 1, 100, percent));
        copy.batchIsPercent = true;
        return copy;
    }

    /** Returns a copy with this pause between waves. */
    public DeployOptions withInterval(Duration pause) {
        return with(Option.INTERVAL, requireInRange("the interval", pause));
    }

    /** Returns a copy that does or does not wait after the canaries. Waiting requires at least one canary. */
    public DeployOptions withManualPromotion(boolean manual) {
        return with(Option.PROMOTION, manual);
    }

    /** Returns a copy whose waves do or do not go site by site. */
    public DeployOptions withBySite(boolean siteBySite) {
        return with(Option.BY_SITE, siteBySite);
    }

    /** Returns a copy with this {@link #minHealthy} time, which does not apply to members without a health check. */
    public DeployOptions withMinHealthy(Duration time) {
        return with(Option.MIN_HEALTHY, requireInRange("the minimum healthy time", time));
    }

    /** Returns a copy that gives a service this long to become healthy. */
    public DeployOptions withHealthTimeout(Duration time) {
        return with(Option.HEALTH_TIMEOUT, requireInRange("the health timeout", time));
    }

    /** Returns a copy that tolerates 0 to 200 failed members. */
    public DeployOptions withMaxFailures(int members) {
        return with(Option.MAX_FAILURES, requireInRange("the number of tolerated failures", 0, FAILURES_MAX, members));
    }

    /** Returns a copy that rolls back, or pauses, when too many members fail. */
    public DeployOptions withRollbackOnFailure(boolean rollback) {
        return with(Option.ON_FAILURE, rollback);
    }

    /** Returns a copy that requires 0 to 100 % of the known targets to respond. */
    public DeployOptions withMinReachable(int percent) {
        return with(Option.MIN_REACHABLE, requireInRange("the reachable percentage", 0, 100, percent));
    }

    /** Returns a copy that does or does not replace a rollout in progress. */
    public DeployOptions withSupersede(boolean replace) {
        DeployOptions copy = new DeployOptions(this);
        copy.supersede = replace;
        return copy;
    }

    /**
     * Returns a copy with up to 32 shared paths, relative to the deployed directory. None may contain another. Paths
     * that earlier deployments have shared stay shared.
     *
     * <p>A path that does not exist on a member is created as a directory, unless its last part contains a dot and it
     * has no trailing slash.
     */
    public DeployOptions withShared(Collection<String> paths) {
        List<String> normalized = paths.stream()
                .map(DeployOptions::normalizeSharedPath)
                .distinct()
                .sorted()
                .toList();
        requireInRange("the number of shared paths", 0, SHARED_PATHS_MAX, normalized.size());
        for (String outer : normalized) {
            for (String inner : normalized) {
                if (!inner.equals(outer) && (inner + "/").startsWith(outer.endsWith("/") ? outer : outer + "/")) {
                    throw new IllegalArgumentException(
                            "the shared path " + outer + " contains " + inner + "; list only the outer one");
                }
            }
        }
        DeployOptions copy = new DeployOptions(this);
        copy.shared = normalized;
        return copy;
    }

    /** Returns a copy that stops sharing up to 32 paths. Their data stays in the deployment's {@code NAME.shared}. */
    public DeployOptions withUnshared(Collection<String> paths) {
        DeployOptions copy = new DeployOptions(this);
        copy.unshared = withShared(paths).shared;
        return copy;
    }

    /** Returns a copy that watches the members this long after the last wave, before the version becomes stable. */
    public DeployOptions withBake(Duration time) {
        return with(Option.BAKE, requireInRange("the bake time", time));
    }

    /**
     * Returns a copy with this {@link #message}. The text is reduced to one line of at most 200 characters, so a commit
     * message can be passed as it is.
     */
    public DeployOptions withMessage(String text) {
        DeployOptions copy = new DeployOptions(this);
        copy.message = toHistoryLine(text);
        return copy;
    }

    static String toHistoryLine(String text) {
        String line = text.replaceAll("[\\p{Cc}\\s]+", " ").strip();
        return line.codePointCount(0, line.length()) <= TEXT_CHARS_MAX
                ? line
                : line.substring(0, line.offsetByCodePoints(0, TEXT_CHARS_MAX - 3)) + "...";
    }

    /** Returns a copy with these directory options. */
    public DeployOptions withDirectory(DirectoryOptions options) {
        DeployOptions copy = new DeployOptions(this);
        copy.directory = options;
        return copy;
    }

    /**
     * Returns the version's hooks. If absent (the default), the hooks of the running version are inherited. A version
     * that is promoted from another environment keeps its own instead.
     */
    public Optional<Map<DeployHook, List<String>>> hooks() {
        return hooks;
    }

    /**
     * Returns a copy whose version has exactly these hooks; an empty map removes them. Each is a program with its arguments, which runs without a shell in
     * the directory of the version. Members run them if {@code banyan.deploy.application-hooks} matches the name of the deployment.
     */
    public DeployOptions withHooks(Map<DeployHook, List<String>> commands) {
        Map<DeployHook, List<String>> all = new EnumMap<>(DeployHook.class);
        commands.forEach((hook, command) -> {
            if (command.isEmpty()
                    || command.getFirst().isBlank()
                    || command.stream().anyMatch(word -> word.contains("\0"))) {
                throw new IllegalArgumentException(
                        "the hook " + hook.key() + " must begin with a program, and contain no NUL character");
            }
            all.put(hook, List.copyOf(command));
        });
        int bytes = all.values().stream()
                .flatMap(List::stream)
                .mapToInt(word -> word.getBytes(StandardCharsets.UTF_8).length + 1)
                .sum();
        if (bytes > HOOK_BYTES_MAX) {
            throw new IllegalArgumentException("the hooks have " + bytes + " bytes, and the limit is " + HOOK_BYTES_MAX
                    + "; move the commands into scripts in the deployed directory");
        }
        DeployOptions copy = new DeployOptions(this);
        copy.hooks = Optional.of(Collections.unmodifiableMap(all));
        return copy;
    }

    /** Returns the required images. If absent (the default), they are inherited in the same way as {@link #hooks}. */
    public Optional<List<String>> images() {
        return images;
    }

    /**
     * Returns a copy whose version needs exactly these pushed images; an empty list removes them. Each is {@code REPOSITORY:TAG} or
     * {@code REPOSITORY@sha256:HEX}. The deployment resolves tags to digests, and members activate the version only when they have the images.
     */
    public DeployOptions withImages(List<String> names) {
        List<String> distinct = names.stream().distinct().toList();
        requireInRange("the number of images", 0, IMAGES_MAX, distinct.size());
        for (String name : distinct) {
            if (!IMAGE_REFERENCE.matcher(name).matches()) {
                throw new IllegalArgumentException(
                        "an image must be REPOSITORY:TAG or REPOSITORY@sha256:HEX, such as team/shop:1.2, was '" + name
                                + "'");
            }
        }
        DeployOptions copy = new DeployOptions(this);
        copy.images = Optional.of(distinct);
        return copy;
    }

    private static String normalizeSharedPath(String given) {
        String path = given.strip();
        List<String> parts = Stream.of(path.split("/", -1))
                .filter(part -> !part.isEmpty() && !part.equals("."))
                .toList();
        if (parts.isEmpty()
                || path.startsWith("/")
                || parts.contains("..")
                || path.length() > TEXT_CHARS_MAX
                || path.chars().anyMatch(c -> c == '\\' || Character.isISOControl(c))) {
            throw new IllegalArgumentException(
                    "a shared path must be relative and inside the directory, such as storage/logs, was '" + given
                            + "'");
        }
        return String.join("/", parts) + (path.endsWith("/") ? "/" : "");
    }

    private static int requireInRange(String what, int min, int max, int value) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(what + " must be " + min + " to " + max + ", was " + value);
        }
        return value;
    }

    private static Duration requireInRange(String what, Duration value) {
        if (value.isNegative() || value.compareTo(DURATION_MAX) > 0) {
            throw new IllegalArgumentException(what + " must be 0 to 24 h, was " + Durations.format(value));
        }
        return value;
    }
}
