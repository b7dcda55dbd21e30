package dev.banyan.server.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.admin.json.TreeReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LostMembersFileTest {
    private static final List<TreeReport.Lost> B = List.of(new TreeReport.Lost("b", "1970-01-01T00:00:10Z"));

    @TempDir
    Path state;

    private LostMembers restart() {
        LostMembersFile file = new LostMembersFile(state, "g");
        return new LostMembers(file.read(), file::write);
    }

    private static void failB(LostMembers lost) {
        lost.observeTable(Instant.ofEpochSecond(10), List.of("b"), Set.of());
        lost.save();
    }

    @Test
    void aFailedMemberIsRememberedAcrossRestartsUntilItReturns() {
        failB(restart());
        LostMembers second = restart();
        assertThat(second.all()).isEqualTo(B);

        second.observeTable(Instant.ofEpochSecond(20), List.of(), Set.of("b"));
        second.save();
        assertThat(restart().all()).isEmpty();
    }

    @Test
    void theStateDirectoryOfAnEarlierReleaseOpensUnchanged() {
        LostMembers lost = restart();
        lost.save();
        assertThat(lost.all()).isEmpty();
        assertThat(state).isEmptyDirectory();
    }

    @Test
    void formatOneIsReadOnlyForItsOwnGroup() throws IOException {
        Files.writeString(state.resolve("unreachable"), """
                {"format":1,"group":"g","members":[{"name":"b","since":"1970-01-01T00:00:10Z"}]}""");
        assertThat(restart().all()).isEqualTo(B);
        assertThat(new LostMembersFile(state, "other").read()).isEmpty();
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
    void nothingIsWrittenAfterClosing() {
        LostMembersFile file = new LostMembersFile(state, "g");
        file.close(B);
        file.write(List.of());
        assertThat(restart().all()).isEqualTo(B);
    }
}
