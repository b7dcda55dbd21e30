package dev.banyan.overlay.deploy.core;

import dev.banyan.tree.protocol.TreeProtocol;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Gets the versions that a member needs onto its disk, and tracks their condition. Part of {@link Follower}. */
final class Staging {
    /** The interval at which a member asks for content. One request makes the root serve all members that lack it. */
    static final long REQUEST_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Follower.Actions actions;
    private final Map<Content, Copy> copies = new LinkedHashMap<>();
    private long inspections;
    private String token = "";

    Staging(Follower.Actions actions) {
        this.actions = actions;
    }

    void clear() {
        retain(List.of());
    }

    /** A download continues when its version is no longer needed, and a later generation may need that version again. */
    private void retain(List<Content> needed) {
        copies.entrySet().removeIf(copy -> !copy.getValue().receiving && !needed.contains(copy.getKey()));
    }

    /** Starts the inspections and requests that are due, and returns when the next request is. */
    long reconcile(long nowNanos, Goal goal, Optional<Installed> installed) {
        if (!token.equals(goal.token())) {
            token = goal.token();
            copies.replaceAll((content, copy) -> copy.reset(nowNanos));
        }
        List<Content> needed = goal.needed().toList();
        retain(needed);
        long wakeNanos = TreeProtocol.NEVER;
        for (Content content : needed) {
            Copy copy = copies.computeIfAbsent(content, key -> new Copy(nowNanos));
            if (copy.inspection == null && copy.inspecting == 0 && !copy.receiving) {
                inspect(
                        content,
                        copy,
                        goal.verifies() && isTarget(goal, content) && !isConfirmed(goal, content, installed));
            } else if (lacks(goal, content, installed) && !copy.receiving) {
                if (nowNanos >= copy.nextRequestNanos) {
                    copy.nextRequestNanos = nowNanos + REQUEST_NANOS;
                    copy.requests++;
                    actions.request(content, goal.head().id());
                }
                wakeNanos = Math.min(wakeNanos, copy.nextRequestNanos);
            }
        }
        return wakeNanos;
    }

    private static boolean isTarget(Goal goal, Content content) {
        return goal.target().filter(content::equals).isPresent();
    }

    private static boolean isConfirmed(Goal goal, Content content, Optional<Installed> installed) {
        return installed
                .filter(last -> last.content().equals(content) && last.token().equals(goal.token()))
                .isPresent();
    }

    private void inspect(Content content, Copy copy, boolean verify) {
        copy.inspecting = ++inspections;
        copy.verifying = verify;
        actions.inspect(copy.inspecting, content, verify);
    }

    /** Inspects the copies again. Their last known condition applies meanwhile. */
    void refresh(boolean verify) {
        copies.forEach((content, copy) -> {
            if (copy.inspection != null && !copy.receiving && (copy.inspecting == 0 || (verify && !copy.verifying))) {
                inspect(content, copy, verify);
            }
        });
    }

    void inspected(long number, Inspection result) {
        for (Copy copy : copies.values()) {
            if (copy.inspecting == number) {
                copy.inspection = result;
                copy.inspecting = 0;
                copy.verifying = false;
            }
        }
    }

    /** The name may point elsewhere now. */
    void switched() {
        copies.forEach((content, copy) -> {
            if (!copy.receiving) {
                copy.inspection = null;
                inspect(content, copy, copy.verifying);
            }
        });
    }

    void receiving(Content content) {
        withFilesOf(content).forEach(version -> get(version).orElseThrow().receiving = true);
    }

    /** One download serves all versions that differ only in their hooks and images. */
    private List<Content> withFilesOf(Content content) {
        return copies.keySet().stream()
                .filter(other -> other.files().equals(content.files()))
                .toList();
    }

    void received(long nowNanos, Content content, String holder, Optional<String> failure) {
        for (Content version : withFilesOf(content)) {
            Copy copy = get(version).orElseThrow();
            copy.received(nowNanos, holder, failure);
            if (failure.isEmpty()) {
                inspect(version, copy, false);
            }
        }
    }

    Optional<Copy> get(Content content) {
        return Optional.ofNullable(copies.get(content));
    }

    Optional<Inspection> inspection(Content content) {
        return get(content).map(copy -> copy.inspection);
    }

    /** Whether the member has to download the version. Drift of a running version is only reported, until a repair or a deployment. */
    boolean lacks(Goal goal, Content content, Optional<Installed> installed) {
        boolean isRunning =
                isConfirmed(goal, content, installed) && installed.orElseThrow().outcome() == Installed.Outcome.HEALTHY;
        return !isRunning
                && inspection(content)
                        .filter(found -> found.presence() == Inspection.Presence.MISSING
                                || (found.presence() == Inspection.Presence.MODIFIED
                                        && goal.replaces(get(content).orElseThrow())
                                        && isTarget(goal, content)
                                        && !isConfirmed(goal, content, installed)))
                        .isPresent();
    }

    /** Whether the version can be activated. */
    boolean has(Goal goal, Content content, Optional<Installed> installed) {
        return inspection(content)
                .filter(found -> found.presence() == Inspection.Presence.INTACT
                        || (found.presence() == Inspection.Presence.MODIFIED && !lacks(goal, content, installed)))
                .isPresent();
    }

    boolean isVerifying() {
        return copies.values().stream().anyMatch(copy -> copy.verifying);
    }
}
