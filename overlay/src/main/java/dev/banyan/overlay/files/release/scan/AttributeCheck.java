package dev.banyan.overlay.files.release.scan;

import dev.banyan.overlay.base.platform.Permissions;
import dev.banyan.overlay.base.platform.Programs;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.base.threads.LibraryThreads;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds file capabilities, ACLs and extended attributes, none of which are sent. Java cannot read the first two, so this runs {@code getfattr},
 * or else {@code getcap} and {@code getfacl}. These tools are packaged with the ones that set such attributes, so a
 * host that uses the attributes is likely to have them. Blocking; one thread.
 */
public final class AttributeCheck {
    private static final Logger LOG = LoggerFactory.getLogger(AttributeCheck.class);
    private static final String FILE_HEADING = "# file: ";
    private static final String CAPABILITY = "security.capability";
    private static final String ACL_PREFIX = "system.posix_acl_";

    /** The attributes to report. Omits SELinux labels and the like: every file has one, and the recipient's policy assigns its own. */
    private static final String REPORTED_ATTRIBUTES =
            "^(security\\.capability$|system\\.posix_acl_|user\\.|trusted\\.)";

    private static final Pattern OCTAL_ESCAPE = Pattern.compile("\\\\([0-3][0-7]{2})");

    /** Supplies the raw paths of files and directories, relative to the programs' working directory. */
    @FunctionalInterface
    interface PathSource {
        void forEach(PathSink sink) throws IOException;
    }

    @FunctionalInterface
    interface PathSink {
        void accept(String path) throws IOException;
    }

    private final Path directory;
    private final PathSource paths;
    private final ScanFindings capabilities = new ScanFindings();
    private final ScanFindings acls = new ScanFindings();
    private final ScanFindings otherAttributes = new ScanFindings();

    private String currentFile = "";
    private boolean currentHasAcl;

    private AttributeCheck(Path directory, PathSource paths) {
        this.directory = directory;
        this.paths = paths;
    }

    /** Warnings about the attributes of a single file; empty if it has none, or they cannot be read. */
    public static List<String> warningsForFile(Path file) {
        try {
            Path real = file.toRealPath();
            return warningsFor(real.resolveSibling("."), sink -> sink.accept(RawNames.of(real)));
        } catch (IOException e) {
            LOG.debug("cannot read the attributes of {}", file, e);
            return List.of();
        }
    }

    /** Warnings about the attributes of these paths, none of which may be a symbolic link. */
    static List<String> warningsFor(Path directory, PathSource paths) {
        if (!Permissions.arePosix(directory)) {
            return List.of();
        }
        AttributeCheck check = new AttributeCheck(directory, paths);
        if (!check.run(check::parseGetfattrLine, "getfattr", "--match", REPORTED_ATTRIBUTES)) {
            check.run(line -> check.capabilities.add(displayPath(line.replaceFirst("( =)? \\S+$", ""))), "getcap");
            check.run(check::parseGetfaclLine, "getfacl", "--skip-base", "--numeric");
        }
        return Stream.of(
                        check.capabilities.warning("file capabilities are not sent", "run setcap in a hook"),
                        check.acls.warning(
                                "ACLs are not sent, and their mask becomes the permissions of the owning group",
                                "run setfacl in a hook"),
                        check.otherAttributes.warning("extended attributes are not sent", ""))
                .flatMap(Optional::stream)
                .toList();
    }

    private void parseGetfattrLine(String line) {
        if (line.startsWith(FILE_HEADING)) {
            currentFile = fileInHeading(line);
            currentHasAcl = false;
        } else if (line.equals(CAPABILITY)) {
            capabilities.add(currentFile);
        } else if (line.startsWith(ACL_PREFIX)) {
            if (!currentHasAcl) {
                acls.add(currentFile);
            }
            currentHasAcl = true;
        } else if (!line.isEmpty()) {
            otherAttributes.add(currentFile + " (" + RawNames.printable(line) + ")");
        }
    }

    private void parseGetfaclLine(String line) {
        if (line.startsWith(FILE_HEADING)) {
            acls.add(fileInHeading(line));
        }
    }

    private static String fileInHeading(String line) {
        return displayPath(OCTAL_ESCAPE
                .matcher(line.substring(FILE_HEADING.length()))
                .replaceAll(escape -> "\\" + (char) Integer.parseInt(escape.group(1), 8)));
    }

    private static String displayPath(String raw) {
        return RawNames.printable(raw.startsWith("./") ? raw.substring(2) : raw);
    }

    /** Runs a program on all paths; false if it cannot be run. Uses xargs, as Java arguments must be valid text. */
    private boolean run(Consumer<String> output, String name, String... options) {
        Optional<Path> program = findProgram(name);
        Optional<Path> xargs = findProgram("xargs");
        if (program.isEmpty() || xargs.isEmpty()) {
            return false;
        }
        List<String> command = new ArrayList<>(
                List.of(xargs.get().toString(), "-0", program.get().toString()));
        command.addAll(List.of(options));
        try {
            Process process = Programs.builder(command)
                    .directory(directory.toFile())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            CompletableFuture<Void> pathsWritten = CompletableFuture.runAsync(
                    () -> writePathsTo(process),
                    task -> LibraryThreads.daemon("banyan-attributes", task).start());
            try (BufferedReader lines = process.inputReader(StandardCharsets.ISO_8859_1)) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    output.accept(line);
                }
            } finally {
                process.destroyForcibly();
                pathsWritten.join();
            }
            return true;
        } catch (IOException e) {
            LOG.warn("cannot run {} to look for attributes in {}: {}", name, directory, e.getMessage());
            return false;
        }
    }

    private void writePathsTo(Process process) {
        try (OutputStream stdin = new BufferedOutputStream(process.getOutputStream())) {
            paths.forEach(path -> stdin.write(("./" + path + '\0').getBytes(StandardCharsets.ISO_8859_1)));
        } catch (IOException e) {
            LOG.warn("not all files in {} were checked for attributes: {}", directory, e.getMessage());
        }
    }

    /** Searches the PATH and the sbin directories, because getcap is not on the PATH of ordinary users. */
    private static Optional<Path> findProgram(String program) {
        return Stream.concat(
                        Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)),
                        Stream.of("/usr/sbin", "/sbin"))
                .map(directory -> Path.of(directory, program))
                // A relative PATH entry could run a program from the directory that is being sent.
                .filter(file -> file.isAbsolute() && Files.isExecutable(file))
                .findFirst();
    }
}
