package dev.banyan.dist.packages;

import static dev.banyan.overlay.Patience.RUN;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A Debian of its own in a directory, without Java and without systemd. What is mounted there goes with the process that needs it. */
final class CleanSystem {
    private static final String RELEASE = "trixie";
    private static final String MIRROR = "http://deb.debian.org/debian";
    private static final String ENTER = "mount -t proc proc \"$0/proc\" && exec chroot \"$0\" \"$@\"";

    final Path root;
    private final Path output;

    /** Installs it, which takes a minute or more. */
    CleanSystem(Path directory) throws IOException, InterruptedException {
        root = directory.resolve("system");
        output = directory.resolve("output");
        run(List.of("debootstrap", "--variant=minbase", RELEASE, root.toString(), MIRROR));
    }

    /** Whether this machine can make one. */
    static boolean isPossible() {
        return "root".equals(System.getProperty("user.name"))
                && Stream.of("debootstrap", "unshare", "nsenter", "ip")
                        .allMatch(tool -> Stream.of("/usr/sbin", "/usr/bin", "/sbin", "/bin")
                                .anyMatch(directory -> Files.isExecutable(Path.of(directory, tool))));
    }

    /** Runs a command in it as root. @return what it wrote */
    String run(String... words) throws IOException, InterruptedException {
        return run(command(List.of("unshare", "--mount", "sh", "-c", ENTER, root.toString()), words));
    }

    /** The same in the network of a service that runs there. */
    String runBeside(Process service, String... words) throws IOException, InterruptedException {
        String pid = Long.toString(service.pid());
        return run(command(List.of("nsenter", "--target", pid, "--mount", "--net", "chroot", root.toString()), words));
    }

    /** Starts a command as systemd would, with a network of its own that has the loopback address only. */
    Process start(String user, String workingDirectory, String command) throws IOException {
        String enter = "ip link set lo up && mount -t proc proc \"$0/proc\" && exec chroot --userspec=" + user + ':'
                + user + " \"$0\" sh -c 'cd " + workingDirectory + " && exec " + command + "'";
        return new ProcessBuilder("unshare", "--mount", "--net", "sh", "-c", enter, root.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.resolveSibling("service").toFile())
                .start();
    }

    private static List<String> command(List<String> enter, String... words) {
        List<String> command = new ArrayList<>(enter);
        command.addAll(List.of(words));
        return command;
    }

    private String run(List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
        builder.environment().put("DEBIAN_FRONTEND", "noninteractive");
        builder.environment().put("LC_ALL", "C.UTF-8");
        Process process = builder.start();
        boolean ended = process.waitFor(RUN.toSeconds(), TimeUnit.SECONDS);
        process.destroyForcibly();
        String said = Files.readString(output);
        assertThat(ended && process.exitValue() == 0)
                .as(command + " said " + said)
                .isTrue();
        return said;
    }
}
