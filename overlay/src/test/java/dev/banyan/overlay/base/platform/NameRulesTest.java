package dev.banyan.overlay.base.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NameRulesTest {
    @TempDir
    Path directory;

    private static final NameRules WINDOWS = new NameRules(OperatingSystem.WINDOWS, Charset.forName("windows-1252"));
    private static final NameRules LINUX = new NameRules(OperatingSystem.LINUX, StandardCharsets.UTF_8);

    @ParameterizedTest
    @CsvSource({
        "12:00.log, alternate data streams",
        "C:x, drives",
        "what?.html, allow '?'",
        "a\\b, allow '\\'",
        "a|b, allow '|'",
        "etc., a dot",
        "'a ', a space",
        "nul, device",
        "Con.tar.gz, device",
        "COM1, device",
        "lpt\u00b9.txt, device",
        "aux .c, device",
        "CONOUT$, device"
    })
    void windowsRefusesWhatLinuxStores(String name, String rule) {
        assertThat(WINDOWS.violation(name).orElseThrow()).contains(rule);
        assertThat(LINUX.violation(name)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {".env", "console.log", "COM10", "a.nul", "a b", "\u65e5\u672c.txt", ""})
    void windowsStoresOtherNamesWhateverItsCodePage(String name) {
        assertThat(WINDOWS.violation(name)).isEmpty();
    }

    @Test
    void aNameThatTheLocaleCannotEncodeNamesTheRemedy() {
        NameRules ascii = new NameRules(OperatingSystem.LINUX, StandardCharsets.US_ASCII);
        assertThat(ascii.violation("B\u00e4ume").orElseThrow()).contains("LC_ALL=C.UTF-8");
        assertThat(ascii.remedyIfGarbled("B\uFFFD\uFFFDume").orElseThrow()).contains("LC_ALL=C.UTF-8");
        assertThat(ascii.violation("trees")).isEmpty();
        assertThat(ascii.rawViolation(RawNames.ofText("B\u00e4ume"))).isEmpty();
        assertThat(LINUX.remedyIfGarbled("B\uFFFDume")).isEmpty();
    }

    @Test
    void aNameThatTheFileSystemTakesForAnotherHasANamesake() throws IOException {
        Path there = Files.createFile(directory.resolve("Makefile"));
        Path other = Files.createFile(directory.resolve("other"));
        // Two names of one file, of which the directory knows one.
        Path target = Files.createLink(directory.resolve("alias"), there);
        assertThat(NameRules.findAlias(target, List.of(other, there))).contains(there);
        assertThat(NameRules.findAlias(target, List.of(other, there, target))).isEmpty();
        assertThat(NameRules.findAlias(target, List.of(other))).isEmpty();
    }

    @Test
    void findsANamesakeWhoseSpellingsHaveDifferentInodeNumbers() throws IOException {
        Path listed = Files.createFile(directory.resolve("notes"));
        Path target = Files.writeString(directory.resolve("Notes"), "");

        assertThat(NameRules.findAlias(target, List.of(listed))).contains(listed);
    }

    @Test
    void probingTwoNamesLeavesNothingBehind() throws IOException {
        assertThat(NameRules.areSameName(directory, "a", "a")).isTrue();
        assertThat(NameRules.areSameName(directory, "a", "b")).isFalse();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void namesThatDifferOnlyInCaseCannotHaveFilesSideBySide() {
        List<String> others = List.of("orders");
        for (OperatingSystem system : List.of(OperatingSystem.WINDOWS, OperatingSystem.MACOS)) {
            NameRules rules = new NameRules(system, StandardCharsets.UTF_8);
            assertThat(rules.violation("Orders", others)).get().asString().contains("'orders'");
            assertThat(rules.violation("orders", others)).isEmpty();
        }
        assertThat(new NameRules(OperatingSystem.LINUX, StandardCharsets.UTF_8).violation("Orders", others))
                .isEmpty();
        assertThat(new NameRules(OperatingSystem.WINDOWS, StandardCharsets.UTF_8).violation("aux", others))
                .isPresent();
    }
}
