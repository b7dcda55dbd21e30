package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.banyan.overlay.MemberResult;
import dev.banyan.overlay.Transfer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class SilentRootTest {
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
}
