package dev.banyan.server.cli.inspect;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.group.status.NodeStatus;
import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.CustomLogLevels;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.LogLevel;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.daemon.doctor.CongestionCheck;
import dev.banyan.server.daemon.doctor.Doctor;
import dev.banyan.server.daemon.doctor.Finding;
import dev.banyan.server.daemon.doctor.MemberVersions;
import dev.banyan.server.daemon.doctor.PlatformCheck;
import dev.banyan.server.daemon.doctor.ReachabilityCheck;
import dev.banyan.server.daemon.doctor.ServiceCheck;
import dev.banyan.server.daemon.doctor.SignatureCheck;
import dev.banyan.server.daemon.doctor.SiteCheck;
import dev.banyan.server.daemon.doctor.UpgradeCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan doctor}: diagnoses problems with a node. */
@Command(
        name = "doctor",
        description = {
            "Diagnose problems with a node and suggest fixes.",
            "Checks the configuration, addresses, ports, directories, disks, file owners, the systemd service, certificates, signatures, deployments, message store, clock and"
                    + " connectivity to the seed nodes. The node does not have to be running. If it is, notes"
                    + " report whether it is behind NAT, which of its traffic is relayed, and members that run different"
                    + " versions of Banyan.",
            "Notes marked 'upgrade' name the changelog's upgrade steps that apply to the node's configuration.",
            "Run it on the node's machine as the node's user or root. The exit code is 1 if a problem is found."
        },
        footer = {"banyan doctor", "sudo -u banyan banyan doctor --node /etc/banyan/node.conf"})
public final class DoctorCommand extends AdminCommand implements Callable<Integer>, CustomLogLevels {
    /** Checks that produce notes even on healthy nodes. They must not suppress the line "no problems found", which scripts look for. */
    private static final Set<String> ROUTINE_CHECKS = Set.of(
            CongestionCheck.NAME, PlatformCheck.NAME, ReachabilityCheck.NAME, SignatureCheck.ADVICE, UpgradeCheck.NAME);

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    /**
     * The JSON result.
     *
     * @param running whether the node responded
     */
    record Report(boolean running, List<Finding> findings) {}

    /** Disables logging, since the findings already explain the problems that libraries would log. */
    @Override
    public void applyLogging() {
        LogLevel.off.apply();
    }

    @Override
    public Integer call() {
        Report report = examine();
        if (json) {
            console.printJson(report);
        } else {
            report.findings()
                    .forEach(finding -> console.print((finding.problem() ? "PROBLEM " : "note ") + finding.check()
                            + ": " + finding.text().replaceAll("\\s*\\R\\s*", " ")));
            if (report.findings().stream().allMatch(finding -> ROUTINE_CHECKS.contains(finding.check()))) {
                console.print("no problems found; the node is " + (report.running() ? "running" : "not running"));
            }
        }
        return report.findings().stream().anyMatch(Finding::problem) ? ExitCode.FAILED : ExitCode.OK;
    }

    private Report examine() {
        OverlaySettings settings;
        try {
            settings = node.settings();
        } catch (ConfigException e) {
            return new Report(false, List.of(new Finding("configuration", true, String.valueOf(e.getMessage()))));
        }
        Optional<NodeStatus> nodeStatus;
        try {
            nodeStatus = client().filter(AdminClient::isReachable).map(AdminClient::status);
        } catch (CommandFailedException e) {
            // Something at the admin address responds, but not with a status. Further checks would only mislead.
            return new Report(false, List.of(new Finding("node", true, String.valueOf(e.getMessage()))));
        }
        return new Report(
                nodeStatus.isPresent(),
                Stream.of(
                                ServiceCheck.examine(node.file(), settings),
                                Doctor.examine(settings, nodeStatus),
                                UpgradeCheck.examine(settings),
                                nodeStatus
                                        .filter(status -> status.place().attached())
                                        .map(this::examineMembers)
                                        .orElse(List.of()))
                        .flatMap(List::stream)
                        .toList());
    }

    private List<Finding> examineMembers(NodeStatus status) {
        List<MemberLine> members;
        try {
            members = node.client().members();
        } catch (CommandFailedException e) {
            return List.of(new Finding("node", true, "the members were not checked: " + e.getMessage()));
        }
        List<Finding> findings = new ArrayList<>(SiteCheck.examine(members));
        boolean isRelayed =
                members.stream().anyMatch(member -> member.name().equals(status.name()) && member.needsRelay());
        findings.addAll(ReachabilityCheck.examine(
                status.name(), isRelayed ? node.client().withRelays(members) : members, status.unreachablePeers()));
        findings.addAll(new MemberVersions(members).findings());
        return List.copyOf(findings);
    }

    /** Returns the client of the node's admin API; empty if there is none, as when the node has never written its admin address. */
    private Optional<AdminClient> client() {
        try {
            return Optional.of(node.client());
        } catch (CommandFailedException | ConfigException e) {
            return Optional.empty();
        }
    }
}
