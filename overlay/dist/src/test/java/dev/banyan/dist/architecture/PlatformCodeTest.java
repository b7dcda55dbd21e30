package dev.banyan.dist.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Only {@code dev.banyan.overlay.base.platform} depends on the operating system. The rules read the sources, because most such dependencies are string constants.
 * The benchmarks, which use Linux's tools, and the test kit are exempt.
 */
class PlatformCodeTest {
    private static final List<String> MODULES =
            List.of("tree-builder", "overlay", "overlay/server", "overlay/spring-boot-starter");
    private static final Path PLATFORM = Path.of("dev", "banyan", "overlay", "base", "platform");
    private static final Pattern COMMENT = Pattern.compile("\\s*(/?\\*|//).*");

    private record Line(Path file, String text) {}

    private static final List<Line> INSIDE = new ArrayList<>();
    private static final List<Line> OUTSIDE = new ArrayList<>();

    @BeforeAll
    static void readSources() throws IOException {
        for (String module : MODULES) {
            Path root = Repository.ROOT.resolve(module).resolve("src/main/java");
            try (Stream<Path> paths = Files.walk(root)) {
                for (Path file : paths.filter(Files::isRegularFile).toList()) {
                    List<Line> lines = root.relativize(file).startsWith(PLATFORM) ? INSIDE : OUTSIDE;
                    Files.readAllLines(file).stream()
                            .filter(text -> !COMMENT.matcher(text).matches())
                            .forEach(text -> lines.add(new Line(file.getFileName(), text.strip())));
                }
            }
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = ';',
            value = {
                "modes and ACLs      ; PosixFile|AclFileAttributeView|\"unix:|supportedFileAttributeViews|setReadable\\(false",
                "the system's name   ; \"os\\.(name|arch)\"|File\\.separatorChar",
                "the process table   ; \"/proc\\b",
                "scratch space       ; \"java\\.io\\.tmpdir\"|Files\\.createTemp(File|Directory)\\(",
                "file locks          ; \\bFileLock\\b|OverlappingFileLock|hannel\\.(tryLock|lock)\\(",
                "replacement         ; Files(\\.|::)move\\b|\\.renameTo\\(",
                "links               ; Files(\\.|::)create(Symbolic)?Link\\b",
                "starting programs   ; new ProcessBuilder\\(",
                "the names' encoding ; \"sun\\.jnu\\.encoding\""
            })
    void staysInThePlatformPackage(String subject, String regex) {
        Pattern pattern = Pattern.compile(regex);

        assertThat(INSIDE)
                .as("the rule is current")
                .anyMatch(line -> pattern.matcher(line.text()).find());
        assertThat(OUTSIDE.stream().filter(line -> pattern.matcher(line.text()).find()))
                .as("use dev.banyan.overlay.base.platform for " + subject)
                .isEmpty();
    }
}
