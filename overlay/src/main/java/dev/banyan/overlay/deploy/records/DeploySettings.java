package dev.banyan.overlay.deploy.records;

import dev.banyan.overlay.base.text.Wildcards;
import dev.banyan.overlay.deploy.core.Follower;
import dev.banyan.overlay.files.hook.HookSettings;
import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.tree.config.Names;
import dev.banyan.tree.config.Section;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings of deployments on a member.
 *
 * @param from the lower-case names of the nodes whose deployments the member accepts
 * @param commands the command line of each hook or health check that is configured
 * @param checkInterval the pause between health checks outside a rollout
 * @param checkThreshold the number of consecutive failed checks that make the member unhealthy
 * @param applicationHooks the deployment names whose versions may define their own hooks; {@code *} is a wildcard
 */
public record DeploySettings(
        List<String> from,
        Map<Follower.Program, List<String>> commands,
        Duration checkInterval,
        int checkThreshold,
        List<String> applicationHooks) {
    /** The full name of the setting for {@link #applicationHooks}, for error messages. */
    public static final String APPLICATION_HOOKS = "banyan.deploy.application-hooks";

    /** Reads the settings from the configuration section {@code banyan}. */
    public static DeploySettings from(Section banyan) {
        Section deploy = banyan.section("deploy");
        Section receive = banyan.section("receive");
        if (!deploy.flag("strict", true)) {
            throw deploy.invalid(
                    "strict",
                    "cannot be off, because commands always inherit omitted options; remove it, and pass --all-members,"
                            + " --canary 0, --batch 100% or --version-id where a script relies on the defaults");
        }
        HookSettings hook = HookSettings.from(receive);
        List<String> from = deploy.has("from") ? deploy.texts("from") : hook.from();
        for (String name : from) {
            if (!Names.NODE.matcher(name).matches()) {
                throw deploy.invalid(
                        "from", "must list node names, such as [\"build-1\"], but contains '" + name + "'");
            }
        }
        Map<Follower.Program, List<String>> commands = Stream.of(Follower.Program.values())
                .filter(program -> !HookSettings.command(receive, program.key()).isEmpty())
                .collect(Collectors.toUnmodifiableMap(
                        program -> program, program -> HookSettings.command(receive, program.key())));
        List<String> patterns = deploy.texts("application-hooks", List.of());
        for (String pattern : patterns) {
            if (pattern.isBlank() || pattern.contains("/")) {
                throw deploy.invalid(
                        "application-hooks",
                        "must list names of deployments, such as [\"shop\", \"team-*\"], but contains '" + pattern
                                + "'");
            }
        }
        return new DeploySettings(
                from.stream().map(CertificateNames::normalized).toList(),
                commands,
                receive.durationBetween(
                        Duration.ofSeconds(1), Duration.ofHours(24), "health-interval", Duration.ofSeconds(10)),
                receive.intBetween(1, 100, "health-threshold", 3),
                patterns);
    }

    public boolean hasHook() {
        return commands.containsKey(Follower.Program.HOOK);
    }

    /** The hooks and the health check that apply to one deployed name. */
    public Follower.Programs programs(String name) {
        boolean allowsApplicationHooks = Wildcards.anyMatches(applicationHooks, name);
        return new Follower.Programs(commands.keySet(), checkInterval, checkThreshold, allowsApplicationHooks);
    }

    /** Whether a deployment can start a program on this member. */
    public boolean runsPrograms() {
        return !from.isEmpty() && !(commands.isEmpty() && applicationHooks.isEmpty());
    }

    public boolean follows(String node) {
        return from.contains(CertificateNames.normalized(node));
    }
}
