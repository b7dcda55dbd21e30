package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.MemberResult;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.Transfer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class MemberOutsideTreeTest {
    @Test
    void aSendThatBeginsBeforeTheRootIsReplacedReportsItAsGone(@TempDir Path directory) throws Exception {
        FaultInjector faults = new FaultInjector();
        try (Nodes nodes =
                new Nodes(directory, faults::start).withDefaultTimeouts().startAll(List.of("a", "b", "c"), s -> s)) {
            Nodes.Party party = nodes.party("g").receiveEverywhere();
            Nodes.assertVerified(party.at("b").send(nodes.file("first.bin", 200_000)), "a", "c");
            faults.partition((one, other) -> one.equals("a") != other.equals("a"));

            Transfer transfer = party.at("b").send(nodes.file("second.bin", 200_000));

            assertThat(Nodes.answer(transfer::completion).missing())
                    .extracting(MemberResult::member, MemberResult::outcome)
                    .contains(tuple("a", MemberResult.Outcome.GONE));
        }
    }

    @Test
    void aSendReportsACoreNodeThatNeverReachesTheTreeAsGone(@TempDir Path directory) throws Exception {
        try (Nodes nodes =
                new Nodes(directory).startAll(List.of("a", "b"), s -> s.with("banyan.bulk.lost-patience", "2s"))) {
            Nodes.Party party = nodes.party("g").receiveEverywhere();
            Overlay unreachable = nodes.start(
                    "c", s -> s.with("banyan.tree.root-preference", 200).with("banyan.link.advertised-port", 1));
            Nodes.joined("c", unreachable.join("g"));
            await().until(() -> party.at("b").members().size() == 3);

            // Each send waits for the node, so together they outlast the 10 s for which it counts as new.
            for (int send = 0; send < 7; send++) {
                Transfer transfer = party.at("b").send(nodes.file(send + ".bin", 1_000));

                assertThat(Nodes.answer(transfer::completion).missing())
                        .extracting(MemberResult::member, MemberResult::outcome)
                        .containsExactly(tuple("c", MemberResult.Outcome.GONE));
            }
        }
    }
}
