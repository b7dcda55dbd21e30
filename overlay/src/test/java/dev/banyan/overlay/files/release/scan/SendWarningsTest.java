package dev.banyan.overlay.files.release.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.banyan.overlay.engine.bulk.disk.StoreException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SendWarningsTest {
    @TempDir
    private Path temp;

    private Path root;

    @BeforeEach
    void makeDirectory() throws IOException {
        root = Files.createDirectories(temp.resolve("app/lib")).getParent();
        Files.writeString(root.resolve("main"), "code");
    }

    private String warnings(String... exclude) throws IOException {
        try (FileChannel table = FileChannel.open(
                Files.createTempFile(temp, "table", ""), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return String.join(
                    "\n",
                    SentDirectory.open(root, List.of(exclude), List.of(), List.of(), false, 1, table)
                            .notes());
        }
    }

    private String refusal(String... exclude) {
        return catchThrowableOfType(StoreException.class, () -> warnings(exclude))
                .getMessage();
    }

    private void link(String name, String target) throws IOException {
        Files.createSymbolicLink(root.resolve(name), Path.of(target));
    }

    @Test
    void anOrdinaryDirectoryHasNoWarnings() throws IOException {
        link("lib/main", "../main");
        link("shared", "/srv/shared");
        link("loop", "loop");
        Files.writeString(root.resolve(".banyanignore"), "# a comment\n\n*.log \n\\#*\n!keep.log\n/tmp/\n**/a\\ b\n");
        assertThat(warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"../shared", "..", "../app/main", "lib/../../shared", "lib/up/../shared"})
    void aLinkThatLeavesTheReleaseIsNamed(String target) throws IOException {
        link("lib/up", "..");
        link("uploads", target);
        assertThat(warnings())
                .contains("leave the directory", "uploads -> " + target)
                .doesNotContain("lib/up ->");
    }

    @Test
    void linksToTheSendersCopyAndToExcludedFilesAreNamed() throws IOException {
        link("absolute", root.resolve("main").toString());
        link("tool", "lib/tool");
        assertThat(warnings("lib/")).contains("sender's path", "absolute -> ", "excluded files", "tool -> lib/tool");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "./.env",
                "config\\secret",
                "config\\.env",
                ".env # keys",
                " .env",
                ".env\t",
                "\".env\"",
                "“.env”",
                ".env\u00A0",
                "my\u00A0keys",
                "\u202A.env",
                ".env\u3000",
                "*.tmp\uFEFF.env",
                "ï»¿.env",
                "*.{pem,key}",
                "[ab"
            })
    void aPatternInTheSyntaxOfAnotherToolIsRefusedWithItsLine(String pattern) throws IOException {
        assertThat(refusal(pattern)).contains("may not match", "--exclude");
        Files.writeString(root.resolve("lib/.banyanignore"), "*.log\r\n" + pattern + "\r\n");
        assertThat(refusal()).contains("lib/.banyanignore:2");
    }

    @Test
    void aPatternMayContainInnerSpacesJoinersAndEscapedInvisibleCharacters() throws IOException {
        assertThat(warnings("a b ", "a\u3000b", "a\u200Db", "a\\\u00A0b", "voilà"))
                .isEmpty();
    }

    @Test
    void anAbsoluteLinkIntoTheCheckoutAroundABuildIsNamed() throws IOException {
        link("modules", temp.resolve("node_modules").toString());
        assertThat(warnings()).isEmpty();
        Files.createDirectory(temp.resolve(".git"));
        assertThat(warnings()).contains("checkout", "modules -> ");
    }

    @Test
    void optionsWrittenAsForTarOrAsAListAreRefused() throws IOException {
        assertThat(refusal("app/.env")).contains("relative to the directory");
        assertThat(refusal(root + "/.env")).contains("relative to the directory");
        assertThat(refusal(".env,*.log")).contains("repeat the option");
        assertThat(warnings("a\\,b", "\\{a\\,b}")).isEmpty();
        Files.createDirectory(root.resolve("app"));
        assertThat(warnings("app/.env")).isEmpty();
    }

    @Test
    void anExceptionInsideAnExcludedDirectoryIsRefused() throws IOException {
        Files.writeString(root.resolve(".banyanignore"), "lib/\n!lib/keep\n");
        assertThat(refusal()).contains(".banyanignore:2 (no effect");
        Files.writeString(root.resolve(".banyanignore"), "lib/*\n!lib/keep\n");
        assertThat(warnings()).isEmpty();
    }

    @Test
    void anIgnoreFileThatNotepadRenamedIsRefused() throws IOException {
        Files.writeString(root.resolve(".banyanignore.txt"), ".env");
        assertThat(refusal()).contains("not read as ignore files: .banyanignore.txt");
    }

    @ParameterizedTest
    @CsvSource({
        "setcap cap_net_bind_service=ep, file capabilities are not sent: -a b",
        "setfacl -m u:12345:r, owning group: -a b",
        "setfattr -n user.origin -v x, extended attributes are not sent: -a b (user.origin)"
    })
    void attributesAreReportedUnlessTheirFileIsExcluded(String command, String warning) throws Exception {
        Path file = Files.writeString(root.resolve("-a b"), "");
        ProcessBuilder setter = new ProcessBuilder(command.split(" "));
        setter.command().add(file.toString());
        try {
            assumeTrue(setter.start().waitFor() == 0, "this user or file system cannot set the attribute");
        } catch (IOException e) {
            abort("not installed: " + command);
        }
        assertThat(warnings()).contains(warning);
        assertThat(AttributeCheck.warningsForFile(file))
                .singleElement()
                .asString()
                .contains(warning);
        assertThat(warnings("-a b")).isEmpty();
    }
}
