package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.MemberResult;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What members say that they lack, while nothing is sent. The nodes are a chain below "a". */
@Tag("long")
class RehearsalNodesTest {
    private static final SendOptions REHEARSAL = SendOptions.defaults().asRehearsal();

    @TempDir
    static Path directory;

    private static Nodes nodes;

    @BeforeAll
    static void start() {
        nodes = new Nodes(directory).startAll(List.of("a", "b", "c"), s -> s.with("banyan.tree.fan-out", 1));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static Map<String, Long> lacking(Transfer rehearsal) throws Exception {
        return Nodes.results(rehearsal).values().stream()
                .filter(member -> member.outcome() == MemberResult.Outcome.VERIFIED)
                .collect(Collectors.toMap(
                        MemberResult::member, member -> member.lackingBytes().orElseThrow()));
    }

    /** Names, sizes and times of all that is there. */
    private static List<String> listing(Path in) throws IOException {
        try (Stream<Path> files = Files.walk(in)) {
            return files.map(file -> {
                        try {
                            return file + " "
                                    + Files.readAttributes(file, "size,lastModifiedTime", LinkOption.NOFOLLOW_LINKS);
                        } catch (IOException e) {
                            throw new AssertionError(e);
                        }
                    })
                    .sorted()
                    .toList();
        }
    }

    @Test
    void membersSayWhatTheyLackOfAFileAndStayAsTheyAre() throws Exception {
        Nodes.Party party = nodes.party("file").receiveEverywhere();
        Path file = nodes.file("app.bin", 3_000_000);
        assertThat(lacking(party.at("a").send(file, REHEARSAL))).isEqualTo(Map.of("b", 3_000_000L, "c", 3_000_000L));
        assertThat(party.target("b")).isEmptyDirectory();

        Nodes.assertVerified(party.at("a").send(file), "b", "c");
        List<String> before = listing(party.target("c"));
        assertThat(lacking(party.at("a").send(file, REHEARSAL))).isEqualTo(Map.of("b", 0L, "c", 0L));
        byte[] content = Files.readAllBytes(file);
        byte[] longer = new byte[content.length + 10];
        System.arraycopy(content, 0, longer, 10, content.length);
        Files.write(file, longer);
        Transfer rehearsal = party.at("a").send(file, REHEARSAL);
        assertThat(lacking(rehearsal).values()).allMatch(bytes -> bytes > 0 && bytes < 200_000);
        assertThat(rehearsal.progressNow().bytesSent()).isZero();
        assertThat(listing(party.target("c"))).isEqualTo(before);
        assertThat(party.at("c").transfers()).hasSize(1);
    }

    @Test
    void theSameOfADirectoryAndWhoCouldNotHaveItSaysWhy() throws Exception {
        Nodes.Party party = nodes.party("directory").receiveEverywhere();
        Path app = Files.createDirectories(directory.resolve("rehearsed").resolve("app"));
        for (int number = 0; number < 20; number++) {
            byte[] content = new byte[60_000];
            Arrays.fill(content, (byte) number);
            Files.write(app.resolve("file-" + number), content);
        }
        Nodes.assertVerified(party.at("a").send(app), "b", "c");
        assertThat(lacking(party.at("a").send(app, REHEARSAL))).isEqualTo(Map.of("b", 0L, "c", 0L));

        Path taken = Files.createDirectories(directory.resolve("rehearsed").resolve("taken"));
        Files.writeString(taken.resolve("file"), "x");
        Files.createDirectory(party.target("b").resolve("taken"));
        Map<String, MemberResult> results = Nodes.results(party.at("a").send(taken, REHEARSAL));
        assertThat(results.get("b").detail()).contains("a directory with this name exists");
        assertThat(results.get("c").lackingBytes()).isPresent();
    }

    @Test
    void aStreamCannotBeRehearsed() {
        Nodes.Party party = nodes.party("stream", "a");
        assertThatThrownBy(() -> party.at("a").send("stream", Source.empty(), REHEARSAL))
                .isInstanceOf(OverlayException.class)
                .hasMessageContaining("a dry run is not possible with piped input");
    }
}
