package dev.banyan.server.cli.node;

import dev.banyan.server.admin.json.ReloadReport;
import dev.banyan.server.cli.inspect.StatusText;
import dev.banyan.server.cli.options.AdminCommand;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code banyan reload}: reloads a node's configuration and certificates. */
@Command(
        name = "reload",
        description = {
            "Reload the node's configuration and certificates.",
            "Limits, labels, certificates and the log level change without a restart. The command lists"
                    + " the changes that were applied and those that require a restart. If the configuration is"
                    + " invalid, nothing changes."
        },
        footer = {"banyan reload"})
public final class ReloadCommand extends AdminCommand implements Runnable {

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    @Override
    public void run() {
        ReloadReport report = node.client().reload();
        if (json) {
            console.printJson(report);
            return;
        }
        report.changed()
                .forEach(change -> console.print("applied: " + change.setting() + " = " + formatValue(change.to())
                        + oldValueNote(change.from(), "was ")));
        report.needRestart()
                .forEach(change -> console.print("restart required: " + change.setting() + " = "
                        + formatValue(change.to()) + oldValueNote(change.from(), "currently ")));
        if (report.changed().isEmpty() && report.needRestart().isEmpty()) {
            console.print("no settings changed");
        }
        if (report.certificate() != null) {
            console.print("certificates reloaded: " + StatusText.validity(report.certificate()));
        }
    }

    private static String formatValue(@Nullable String value) {
        return value == null ? "unset" : value.isEmpty() ? "\"\"" : value;
    }

    private static String oldValueNote(@Nullable String value, String label) {
        return value == null ? "" : " (" + label + formatValue(value) + ")";
    }
}
