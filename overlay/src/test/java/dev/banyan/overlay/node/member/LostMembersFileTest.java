package dev.banyan.overlay.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class LostMembersFileTest {
    private static final List<LostMember> B = List.of(new LostMember("b", "1970-01-01T00:00:10Z", Optional.empty()));

    @TempDir
    Path state;

    private LostMembersFile file;

    private LostMembers restart() {
        file = new LostMembersFile(state, "g", "g");
        return new LostMembers(file.read(), name -> Optional.empty());
    }

    private void failB(LostMembers lost) {
        lost.observeTable(Instant.ofEpochSecond(10), List.of("b"), Set.of());
        file.write(lost.all());
    }

    @Test
    void aFailedMemberIsRememberedAcrossRestartsUntilItReturns() {
        failB(restart());
        LostMembers second = restart();
        assertThat(second.all()).isEqualTo(B);

        second.observeTable(Instant.ofEpochSecond(20), List.of(), Set.of("b"));
        file.write(second.all());
        assertThat(restart().all()).isEmpty();
    }

    @Test
    void theStateDirectoryOfAnEarlierReleaseOpensUnchanged() {
        LostMembers lost = restart();
        file.write(lost.all());
        assertThat(lost.all()).isEmpty();
        assertThat(state).isEmptyDirectory();
    }

    @Test
    void formatOneIsReadOnlyForItsOwnGroup() throws IOException {
        Files.writeString(state.resolve("unreachable"), """
                {"format":1,"group":"g","members":[{"name":"b","since":"1970-01-01T00:00:10Z"}]}""");
        assertThat(restart().all()).isEqualTo(B);
        assertThat(new LostMembersFile(state, "other", "other").read()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "null",
                "{'format':2}",
                "{'format':1,'group':'g'}",
                "{'format':1,'group':'g','members':[{'name':'b','since':'soon'}]}"
            })
    void anUnreadableFileIsIgnoredAndReplaced(String content) throws IOException {
        Files.writeString(state.resolve("unreachable"), content.replace('\'', '"'));
        LostMembers lost = restart();
        assertThat(lost.all()).isEmpty();

        failB(lost);
        assertThat(restart().all()).isEqualTo(B);
    }

    @Test
    void aDamagedFileIsDeletedAndALaterFormatIsKept() throws IOException {
        Path path = Files.writeString(state.resolve("unreachable"), "{");
        restart();
        assertThat(path).doesNotExist();

        Files.writeString(path, "{\"format\":2}");
        restart();
        assertThat(path).exists();
    }

    @Test
    void eachGroupOfANodeHasItsOwnFile() {
        new LostMembersFile(state, "other", "g").write(B);
        assertThat(state.resolve("unreachable")).doesNotExist();
        assertThat(new LostMembersFile(state, "other", "g").read()).isEqualTo(B);
    }

    @Test
    void nothingIsWrittenAfterClosing() {
        file = new LostMembersFile(state, "g", "g");
        file.close(B);
        file.write(List.of());
        assertThat(restart().all()).isEqualTo(B);
    }

    @Test
    void aFileWithoutLabelsIsRead() throws Exception {
        Files.writeString(
                state.resolve("unreachable"),
                "{\"format\":1,\"group\":\"g\",\"members\":[{\"name\":\"b\",\"since\":\"1970-01-01T00:00:10Z\"}]}");

        assertThat(new LostMembersFile(state, "g", "g").read()).isEqualTo(B);
    }
}
