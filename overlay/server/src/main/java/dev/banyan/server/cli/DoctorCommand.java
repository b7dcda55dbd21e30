package dev.banyan.server.cli;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.status.NodeStatus;
import dev.banyan.server.doctor.Doctor;
import dev.banyan.server.doctor.Finding;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code banyan doctor}: what keeps a node from its work. */
@Command(
        name = "doctor",
        description = {
            "Says what keeps a node from its work and what to do about it, whether the node runs or does not start.",
            "Looks at its configuration, addresses, ports, directories, disks, certificates and clock, and at the way to its"
                    + " seeds. Run it on the node's machine, as the node's user. Exit code 1 if there is a problem."
        })
public final class DoctorCommand implements Callable<Integer>, OwnLogging {
    private final Console console;

    @Option(names = "--json", description = "Print one JSON object.")
    private boolean json;

    @Mixin
    private final NodeOptions node = new NodeOptions();

    /**
     * The result for programs.
     *
     * @param running whether the node answered
     */
    record Report(boolean running, List<Finding> findings) {}

    DoctorCommand(Console console) {
        this.console = console;
    }

    /** What libraries complain about is what this command says in plain words. */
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
            if (report.findings().isEmpty()) {
                console.print("all is well; the node " + (report.running() ? "runs" : "does not run"));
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
        Optional<NodeStatus> running;
        try {
            running = client().filter(AdminClient::answers).map(AdminClient::status);
        } catch (CommandFailedException e) {
            // Whatever else would be found is because of what answers there.
            return new Report(false, List.of(new Finding("node", true, String.valueOf(e.getMessage()))));
        }
        return new Report(running.isPresent(), Doctor.examine(settings, running));
    }

    /** Empty if the node has never said where it answers. */
    private Optional<AdminClient> client() {
        try {
            return Optional.of(node.client());
        } catch (CommandFailedException | ConfigException e) {
            return Optional.empty();
        }
    }
}
