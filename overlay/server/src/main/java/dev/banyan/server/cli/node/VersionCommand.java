package dev.banyan.server.cli.node;

import dev.banyan.overlay.base.platform.OperatingSystem;
import dev.banyan.overlay.group.status.BuildVersion;
import dev.banyan.server.cli.BaseCommand;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Option;

/** {@code banyan version}: prints the versions of Banyan and its platform. */
@Command(
        name = "version",
        description = {"Print the Banyan, Java and operating system versions.", "Include this output in bug reports."},
        footer = {"banyan version"})
public final class VersionCommand extends BaseCommand implements Runnable, IVersionProvider {

    @Option(names = "--json", description = "Print the result as a JSON object.")
    private boolean json;

    /**
     * The versions of Banyan, the JVM and the operating system.
     *
     * @param commit the Git commit of the build; see {@link BuildCommit#get}
     * @param os name, version and architecture of the operating system
     */
    record Versions(String banyan, String commit, String java, String javaVendor, String os) {
        static Versions current() {
            return new Versions(
                    BuildVersion.get(),
                    BuildCommit.get(),
                    property("java.version"),
                    property("java.vendor"),
                    OperatingSystem.description());
        }

        String line() {
            return "banyan " + banyan + " (Java " + java + ", " + javaVendor + "; " + os + "; commit " + commit + ")";
        }

        private static String property(String name) {
            return System.getProperty(name, "unknown");
        }
    }

    @Override
    public void run() {
        Versions versions = Versions.current();
        console.printResult(json, versions, () -> List.of(versions.line()));
    }

    @Override
    public String[] getVersion() {
        return new String[] {Versions.current().line()};
    }
}
