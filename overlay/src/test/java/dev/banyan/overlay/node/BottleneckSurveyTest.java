package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.group.status.Bottleneck;
import dev.banyan.overlay.node.member.GroupMember;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real nodes name the limit that holds a transfer back. */
@Tag("long")
class BottleneckSurveyTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"banyan.bulk.source-limit, a", "banyan.link.up-limit, a", "banyan.link.down-limit, b"})
    void theSourceNamesTheSettingAndItsNode(String setting, String node) throws Exception {
        try (Nodes nodes = new Nodes(directory)) {
            for (String name : List.of("a", "b")) {
                nodes.start(
                        name,
                        settings -> settings.with("banyan.bulk.receive-directory", directory.resolve(name))
                                .with(setting, "2mbit"));
            }
            Nodes.Party party = nodes.party("g");
            party.awaitTreeOf(2);
            GroupMember source = (GroupMember) party.at("a");
            String id = source.send(nodes.file("data", 16 << 20)).id();

            await().untilAsserted(() -> assertThat(
                            source.bottleneck(id).toCompletableFuture().join())
                    .contains(new Bottleneck("b", Bottleneck.Cause.LIMIT, node, "", setting)));
        }
    }
}
