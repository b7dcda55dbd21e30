package dev.banyan.dist.processes;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Records the renames and syncs of processes with strace, in one file per thread. */
record SyncTrace(Path directory) {
    private static final Pattern CALL = Pattern.compile("(fsync|rename|symlink|p?write)\\w*\\((.*)\\) += \\d+");
    private static final Pattern NAME = Pattern.compile("\"([^\"]*)\"");
    private static final Pattern DESCRIPTOR = Pattern.compile("<([^>]*)>");

    /**
     * A successful rename.
     *
     * @param syncedBefore whether the source was synced after its last write; for a symbolic link, its directory
     * @param syncedAfter whether the thread's next sync was that of the target's directory, with no rename in between
     */
    record Rename(Path target, boolean syncedBefore, boolean syncedAfter) {}

    /** The prefix of a traced command. The command keeps the process ID, and strace ends with it. */
    List<String> command(String label) {
        return List.of(
                "strace",
                "-D",
                "-ff",
                "-qq",
                "-y",
                "-s0",
                "--seccomp-bpf",
                "-e",
                "signal=none",
                "-e",
                "trace=/^(fsync|rename.*|symlink.*|write|pwrite64)$",
                "-o",
                directory.resolve(label).toString());
    }

    /** The renames of the process with this label, which has ended. */
    List<Rename> renames(String label) throws IOException {
        List<Rename> renames = new ArrayList<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(directory, label + ".*")) {
            for (Path thread : threads) {
                renames.addAll(parse(Files.readAllLines(thread)));
            }
        }
        return renames;
    }

    private static List<Rename> parse(List<String> lines) {
        List<Rename> renames = new ArrayList<>();
        Set<Path> synced = new HashSet<>();
        Set<Path> links = new HashSet<>();
        boolean awaitsSync = false;
        for (Matcher call :
                lines.stream().map(CALL::matcher).filter(Matcher::matches).toList()) {
            switch (call.group(1)) {
                case "fsync" -> {
                    Path path = argument(call, DESCRIPTOR, 0);
                    synced.add(path);
                    links.stream().filter(link -> path.equals(link.getParent())).forEach(synced::add);
                    links.removeAll(synced);
                    if (awaitsSync) {
                        Rename last = renames.remove(renames.size() - 1);
                        boolean isDirectory = path.equals(last.target().getParent());
                        renames.add(new Rename(last.target(), last.syncedBefore(), isDirectory));
                        awaitsSync = false;
                    }
                }
                case "rename" -> {
                    renames.add(new Rename(argument(call, NAME, 1), synced.remove(argument(call, NAME, 0)), false));
                    awaitsSync = true;
                }
                case "symlink" -> links.add(argument(call, NAME, 1));
                default -> synced.remove(argument(call, DESCRIPTOR, 0));
            }
        }
        return renames;
    }

    private static Path argument(Matcher call, Pattern form, int index) {
        return Path.of(form.matcher(call.group(2)).results().toList().get(index).group(1));
    }
}
