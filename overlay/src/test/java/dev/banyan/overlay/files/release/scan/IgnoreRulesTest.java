package dev.banyan.overlay.files.release.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.engine.bulk.disk.PositionalIo;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import dev.banyan.tree.Cases;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of https://git-scm.com/docs/gitignore. */
class IgnoreRulesTest {
    @TempDir
    private Path temp;

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "hello.*, hello.txt, true",
                "hello.*, a/hello.java, true",
                "/hello.*, hello.c, true",
                "/hello.*, a/hello.java, false",
                "foo/, foo/, true",
                "foo/, a/foo/, true",
                "foo/, foo, false",
                "doc/frotz, doc/frotz, true",
                "/doc/frotz, doc/frotz, true",
                "doc/frotz, a/doc/frotz, false",
                "foo/*, foo/test.json, true",
                "foo/*, foo/bar/hello.c, false",
                "**/foo, foo, true",
                "**/foo, a/b/foo, true",
                "**/foo/bar, a/foo/bar, true",
                "**/foo/bar, foo/x/bar, false",
                "abc/**, abc/x/y, true",
                "abc/**, abc/, false",
                "a/**/b, a/b, true",
                "a/**/b, a/x/b, true",
                "a/**/b, a/x/y/b, true",
                "a**b, axxb, true",
                "a**/b, ax/b, true",
                "a**/b, a/x/b, false",
                "#x, #x, true",
                "\\#x, #x, true",
                "\\!x, !x, true",
                "\"x  \", x, true",
                "\"x\\ \", \"x \", true",
                "?, ä, false",
                "??, ä, true",
                "[a-c]x, bx, true",
                "[a-c]x, dx, false",
                "[!a-c]x, dx, true",
                "[^a-c]x, ax, false",
                "a[/]b, a/b, false",
                "[]x]y, ]y, true",
                "[[:digit:]]x, 7x, true",
                "[\\]]x, ]x, true",
                "[z-a], z, true",
                "[z-a], a, false",
                "[bc9-0], b, true",
                "[!z-a], b, true",
                "[ab, [ab, false",
                "x\\, x\\, false",
                "$(a)+{2}|^, $(a)+{2}|^, true"
            })
    void aPatternMatchesAsGitsDo(String pattern, String path, boolean isLeftOut) {
        boolean isDirectory = path.endsWith("/");
        String name = isDirectory ? path.substring(0, path.length() - 1) : path;
        String raw = new String(name.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);

        assertThat(IgnoreRules.of(temp, List.of(pattern), List.of()).includes(raw, isDirectory))
                .isEqualTo(!isLeftOut);
    }

    @Test
    void optionsCountMoreThanFilesAndNearFilesMoreThanFarOnes() throws IOException {
        Path root = Files.createDirectory(temp.resolve("app"));
        Path sub = Files.createDirectory(root.resolve("sub"));
        for (String name : List.of("a.log", "b.log", "c.tmp", "d.txt")) {
            Files.writeString(root.resolve(name), name);
            Files.writeString(sub.resolve(name), name);
        }
        Files.writeString(root.resolve("#e"), "no comment");
        Files.writeString(root.resolve(".banyanignore"), "#e\n*.log\r\n*.tmp\n/.banyanignore\n");
        Files.writeString(sub.resolve(".banyanignore"), "!b.log\n");

        assertThat(names(root, List.of("d.*"), List.of("c.tmp")))
                .containsExactly("", "#e", "c.tmp", "sub", "sub/.banyanignore", "sub/b.log", "sub/c.tmp");
    }

    private Path withSecret() throws IOException {
        Path root = Files.createDirectory(temp.resolve("app"));
        Files.writeString(root.resolve(".env"), "secret");
        Files.writeString(root.resolve("main"), "code");
        return root;
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void anIgnoreFileCountsInEveryEncodingAndWithEveryLineEnding(Charset charset) throws IOException {
        Path root = withSecret();
        for (String mark : List.of("", "\uFEFF")) {
            for (String end : List.of("\n", "\r\n", "\r", "\r\r\n")) {
                String text = mark + String.join(end, "# größe", ".banyanignore", mark + ".env", "");
                Files.write(root.resolve(".banyanignore"), text.getBytes(charset));
                assertThat(names(root, List.of(), List.of())).as(text).containsExactly("", "main");
            }
        }
    }

    @Test
    void anIgnoreFileMayBeALinkButNotADanglingOne() throws IOException {
        Path root = withSecret();
        Files.createSymbolicLink(root.resolve(".banyanignore"), Path.of("../rules"));
        assertThatThrownBy(() -> names(root, List.of(), List.of())).hasMessageContaining("link to ../rules");
        Files.writeString(temp.resolve("rules"), ".env\n");
        assertThat(names(root, List.of(), List.of())).containsExactly("", ".banyanignore", "main");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, UTF-16LE, .env", "UTF-16LE, UTF-8, .env", "UTF-16LE, UTF-8, /.env", "UTF-16BE, UTF-8, /.env"})
    void anIgnoreFileWithALineAppendedInAnotherEncodingIsRefused(Charset first, Charset second, String line)
            throws IOException {
        Path root = withSecret();
        Path file = Files.write(root.resolve(".banyanignore"), "\uFEFF*.log\r\n".getBytes(first));
        Files.write(file, (line + "\n").getBytes(second), StandardOpenOption.APPEND);
        assertThatThrownBy(() -> names(root, List.of(), List.of())).hasMessageContaining("save it as UTF-8");
    }

    @Test
    void aDirectoryInPlaceOfTheIgnoreFileIsRefused() throws IOException {
        Path root = withSecret();
        Files.createDirectory(root.resolve(".banyanignore"));
        assertThatThrownBy(() -> names(root, List.of(), List.of())).hasMessageContaining("not a regular file");
    }

    @Test
    void anIgnoreFileInAnEightBitEncodingIsRefused() throws IOException {
        Path root = withSecret();
        Files.writeString(root.resolve(".banyanignore"), ".env\ngröße\n", StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> names(root, List.of(), List.of()))
                .hasMessageContainingAll("nothing was sent", ".banyanignore: line 2 is not valid UTF-8");
    }

    @ParameterizedTest
    @CsvSource({"café, cafe\u0301", "cafe\u0301, café", "cafe\u0301, cafe\u0301", "cafe*, cafe\u0301"})
    void anAccentMatchesWhetherItIsComposedOrNot(String pattern, String name) {
        assertThat(IgnoreRules.of(temp, List.of(pattern), List.of()).includes(RawNames.ofText(name), false))
                .isFalse();
    }

    @Test
    void anUmlautAndThePatternForFolderIconsMatchWhatTheyMean() throws IOException {
        Files.write(temp.resolve(".banyanignore"), "größe\nIcon\r\r\n".getBytes(StandardCharsets.UTF_8));
        DirectoryScan.Selection rules =
                IgnoreRules.of(temp, List.of(), List.of()).forDirectory(temp, "");
        assertThat(rules.includes(RawNames.ofText("größe"), false)).isFalse();
        assertThat(rules.includes("Icon\r", false)).isFalse();
        assertThat(rules.includes("Icon", true)).isTrue();
    }

    private static List<String> names(Path root, List<String> exclude, List<String> include) throws IOException {
        Path table = Files.createTempFile("table", "");
        try (var file = FileChannel.open(
                table, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            DirectoryScan.of(root, IgnoreRules.of(root, exclude, include), false, file);
            ManifestReader reader = new ManifestReader(
                    (position, length, into) -> PositionalIo.readFully(file, position, length, into),
                    0,
                    file.size(),
                    0);
            List<String> names = new ArrayList<>();
            while (reader.hasNext()) {
                names.add(reader.next().path());
            }
            return names;
        }
    }

    /** More with {@code -Dbanyan.seeds=100}. */
    @Test
    void takesWhatGitTakes() throws Exception {
        for (int seed : Cases.seeds(3)) {
            Random random = new Random(seed);
            Path root = Files.createDirectory(temp.resolve("seed" + seed));
            assumeTrue(run(root, "git", "init", "-q").isEmpty(), "there is no git");
            for (int number = 0; number < 60; number++) {
                Path file = root;
                for (int depth = random.nextInt(4); depth >= 0; depth--) {
                    file = file.resolve(pick(random, "a", "b", "ab", "a.b", "x", "*", "[a]", "!a", "#a"));
                }
                if (Files.notExists(file) && isFree(root, file.getParent())) {
                    Files.createDirectories(file.getParent());
                    Files.writeString(file, "");
                }
            }
            ignore(root, random);
            try (var directories = Files.walk(root)) {
                for (Path directory :
                        directories.filter(IgnoreRulesTest::isOwnDirectory).toList()) {
                    if (random.nextInt(4) == 0) {
                        ignore(directory, random);
                    }
                }
            }
            try (var files = Files.walk(root)) {
                for (Path file :
                        files.filter(path -> path.endsWith(".gitignore")).toList()) {
                    Files.copy(file, file.resolveSibling(".banyanignore"));
                }
            }
            TreeSet<String> git = new TreeSet<>(List.of(
                    run(root, "git", "-c", "core.quotePath=false", "ls-files", "-z", "--others", "--exclude-standard")
                            .split("\0")));
            Path own = root;
            TreeSet<String> ours = new TreeSet<>();
            for (String name : names(root, List.of("/.git"), List.of())) {
                if (Files.isRegularFile(own.resolve(name))) {
                    ours.add(name);
                }
            }
            git.remove("");
            assertThat(ours).as("seed " + seed).isEqualTo(git);
        }
    }

    private static boolean isOwnDirectory(Path path) {
        return Files.isDirectory(path) && !path.toString().contains("/.git");
    }

    private static boolean isFree(Path root, Path directory) {
        return directory.equals(root) || (!Files.isRegularFile(directory) && isFree(root, directory.getParent()));
    }

    private static void ignore(Path directory, Random random) throws IOException {
        StringBuilder lines = new StringBuilder();
        for (int line = random.nextInt(4); line >= 0; line--) {
            lines.append(pick(random, "", "", "!", "/"));
            for (int part = random.nextInt(4); part >= 0; part--) {
                lines.append(
                        pick(random, "a", "b", "*", "**", "/", "?", "[ab]", "[!a]", ".", "x", "\\*", "/**/", "\\"));
            }
            lines.append(pick(random, "", "", "/", " ", "\r")).append('\n');
        }
        Files.writeString(directory.resolve(".gitignore"), lines);
    }

    private static String pick(Random random, String... from) {
        return from[random.nextInt(from.length)];
    }

    private static String run(Path directory, String... command) throws Exception {
        Process process;
        try {
            process = new ProcessBuilder(command)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException e) {
            return e.toString();
        }
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        return said;
    }

    @Test
    void whatIsLeftOutMayComeAndGoWhileTheDirectoryIsRead() throws IOException {
        Path root = Files.createDirectory(temp.resolve("app"));
        Files.writeString(root.resolve("file"), "x");
        Path busy = Files.writeString(root.resolve("busy"), "x");
        Files.setLastModifiedTime(root, FileTime.fromMillis(0));
        DirectoryScan.Selection withoutBusy = new DirectoryScan.Selection() {
            @Override
            public boolean includes(String path, boolean isDirectory) {
                if (!path.equals("busy")) {
                    return true;
                }
                try {
                    Files.deleteIfExists(busy);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                return false;
            }
        };
        try (var table = FileChannel.open(
                Files.createTempFile("table", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            assertThat(DirectoryScan.of(root, withoutBusy, false, table).contentBytes())
                    .isEqualTo(1);
        }
    }
}
