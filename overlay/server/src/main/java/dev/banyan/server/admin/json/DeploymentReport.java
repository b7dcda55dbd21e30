package dev.banyan.server.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.banyan.overlay.DeployedApplication;
import dev.banyan.overlay.DeploymentGeneration;
import dev.banyan.overlay.DeploymentState;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.Savings;
import dev.banyan.overlay.deploy.ClientDeployments;
import dev.banyan.overlay.deploy.MemberWaves;
import dev.banyan.overlay.deploy.Requester;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of a deployment; see {@link DeploymentStatus}.
 *
 * @param counts the number of members in each state, in the order of the states
 * @param environment empty for the default environment
 * @param savings the traffic that was saved in distributing the version; set only if a single deployment is queried,
 *     and it has succeeded
 * @param hooks the hooks of the desired version (of the stable one if the rollout is or was rolled back), by their keys
 *     in the project file. This and {@code images} are omitted in the response to a command
 * @param waves null in the response to a command
 */
public record DeploymentReport(
        String name,
        GenerationLine generation,
        String reason,
        String driver,
        boolean finished,
        boolean succeeded,
        boolean intact,
        int wave,
        List<Integer> waveSizes,
        Map<DeploymentStatus.MemberState, Integer> counts,
        List<Member> members,
        List<DeploymentStatus.Failure> failures,
        List<String> notes,
        String environment,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Savings savings,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, List<String>> hooks,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> images,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable MemberWaves waves) {
    public static final String UNHEALTHY = "unhealthy";

    public DeploymentReport {
        // The JSON omits these fields if they are empty.
        hooks = Objects.requireNonNullElse(hooks, Map.of());
        images = Objects.requireNonNullElse(images, List.of());
    }

    /** One member; see {@link DeploymentStatus.Member}. */
    public record Member(
            String name,
            DeploymentStatus.MemberState state,
            String version,
            String detail,
            List<String> output,
            boolean unhealthy) {
        /** The state in words, with {@code unhealthy} apart from {@code failed}. */
        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        public String condition() {
            return unhealthy ? UNHEALTHY : conditionOf(state);
        }

        static Member of(DeploymentStatus.Member member) {
            return new Member(
                    member.name(),
                    member.state(),
                    member.version(),
                    member.detail(),
                    member.output(),
                    member.unhealthy());
        }
    }

    public static DeploymentReport of(DeploymentStatus status) {
        return of(status, null, Map.of(), Map.of(), null);
    }

    /** Builds a report that includes the results of {@link ClientDeployments#requesters} and {@link Deployments#applications}. */
    public static DeploymentReport of(
            DeploymentStatus status,
            @Nullable Savings savings,
            Map<String, Requester> requesters,
            Map<String, DeployedApplication> applications,
            @Nullable MemberWaves waves) {
        DeploymentGeneration generation = status.generation();
        boolean isReverted =
                generation.state() == DeploymentState.ROLLING_BACK || generation.state() == DeploymentState.ROLLED_BACK;
        DeployedApplication application = applications.getOrDefault(
                isReverted ? generation.stableVersion() : generation.version(),
                new DeployedApplication(Map.of(), List.of()));
        Map<String, List<String>> hooks = new LinkedHashMap<>();
        new TreeMap<>(application.hooks()).forEach((hook, command) -> hooks.put(hook.key(), command));
        Map<DeploymentStatus.MemberState, Integer> counts = new EnumMap<>(DeploymentStatus.MemberState.class);
        for (DeploymentStatus.MemberState state : DeploymentStatus.MemberState.values()) {
            counts.put(state, status.count(state));
        }
        return new DeploymentReport(
                status.plainName(),
                GenerationLine.of(generation, requesters.get(generation.id())),
                status.reason(),
                status.driver(),
                status.finished(),
                status.succeeded(),
                status.intact(),
                status.wave(),
                status.waveSizes(),
                counts,
                status.members().stream().map(Member::of).toList(),
                status.failures(),
                status.notes(),
                status.environment(),
                savings,
                hooks,
                application.images(),
                waves);
    }

    private static String conditionOf(DeploymentStatus.MemberState state) {
        return state == DeploymentStatus.MemberState.WAITING
                ? "waiting for content"
                : state.name().toLowerCase(Locale.ROOT);
    }

    /** The number of members in each {@link Member#condition} that occurs, in the order of the states. */
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public Map<String, Integer> conditions() {
        int unhealthy = (int) members.stream().filter(Member::unhealthy).count();
        Map<String, Integer> conditions = new LinkedHashMap<>();
        for (DeploymentStatus.MemberState state : DeploymentStatus.MemberState.values()) {
            boolean isFailed = state == DeploymentStatus.MemberState.FAILED;
            if (isFailed) {
                conditions.put(UNHEALTHY, unhealthy);
            }
            conditions.put(conditionOf(state), count(state) - (isFailed ? unhealthy : 0));
        }
        conditions.values().removeIf(count -> count == 0);
        return conditions;
    }

    /** The ID of the version that the members should run: the stable one if the rollout is or was rolled back. */
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public String desiredVersion() {
        return generation.state().endsWith("_BACK") ? generation.stableVersion() : generation.version();
    }

    /** The number of members in a state. */
    public int count(DeploymentStatus.MemberState state) {
        return counts.getOrDefault(state, 0);
    }

    /** The number of targets, whether they respond or not. Excludes the members in the state {@code REFUSED}. */
    public int targets() {
        return counts.values().stream().mapToInt(Integer::intValue).sum() - count(DeploymentStatus.MemberState.REFUSED);
    }

    /** The members in a state. */
    public List<Member> membersIn(DeploymentStatus.MemberState state) {
        return members.stream().filter(member -> member.state() == state).toList();
    }
}
