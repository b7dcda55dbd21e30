package dev.banyan.tree.attach;

import static dev.banyan.tree.attach.Stand.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.protocol.Effect;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RosterAuditTest {
    private static AttachMessage.Report report(Optional<Integer> size, MembershipRecord... records) {
        return new AttachMessage.Report(List.of(records), 3, 3, Stand.origin(), size);
    }

    private static long requests(Stand stand) {
        return stand.effects.stream()
                .filter(effect ->
                        effect instanceof Effect.SendOnLink send && send.message() instanceof AttachMessage.ReportAgain)
                .count();
    }

    private static Stand rootWithChild(Optional<Integer> reportedSize) {
        Stand root = Stand.root(3);
        root.adopt("c", MILLI);
        root.receive("c", report(reportedSize));
        return root;
    }

    @Test
    void aParentThatLacksAMemberAsksForAFullReportUntilItHasIt() {
        Stand root = rootWithChild(Optional.of(2));
        root.pass(3_000);
        assertThat(requests(root)).isZero();
        root.pass(2_000);
        assertThat(root.last(AttachMessage.ReportAgain.class, "c")).contains(new AttachMessage.ReportAgain(1));

        MembershipRecord grandchild =
                new MembershipRecord(Stand.member("g"), 1, Optional.of(Stand.id("c")), false, false);
        root.receive("c", report(Optional.of(2), grandchild));
        root.pass(600_000);

        assertThat(requests(root)).isEqualTo(1);
        assertThat(root.attachment.subtreeSize()).isEqualTo(2);
    }

    @Test
    void briefAgreementWhileMembersMoveDoesNotPostponeTheRequest() {
        Stand root = rootWithChild(Optional.of(2));
        for (int second = 0; second < 6; second++) {
            root.pass(900);
            root.receive("c", report(Optional.of(1)));
            root.pass(100);
            root.receive("c", report(Optional.of(2)));
        }

        assertThat(requests(root)).isEqualTo(1);
    }

    @Test
    void briefDisagreementWhileMembersMoveCausesNoRequest() {
        Stand root = rootWithChild(Optional.of(1));
        for (int second = 0; second < 60; second++) {
            root.receive("c", report(Optional.of(2)));
            root.pass(400);
            root.receive("c", report(Optional.of(1)));
            root.pass(600);
        }

        assertThat(requests(root)).isZero();
    }

    @Test
    void aLastingDisagreementCausesFewRequests() {
        Stand root = rootWithChild(Optional.of(2));
        root.pass(600_000);

        assertThat(requests(root)).isBetween(5L, 8L);
    }

    @Test
    void aChildOfVersion4IsNeverAsked() {
        Stand root = rootWithChild(Optional.empty());
        root.pass(60_000);

        assertThat(requests(root)).isZero();
    }

    @Test
    void aChildNamesItsSubtreeAgainAndItselfIfTheParentKnowsTooMany() {
        Stand stand = Stand.attached(3);
        stand.adopt("c", MILLI);
        stand.passUnderBeacon(400, "p");

        assertThat(namedAfter(stand, 1)).containsExactly("c");
        assertThat(namedAfter(stand, 3)).containsExactly("me", "c");
    }

    private static List<String> namedAfter(Stand stand, int knownSize) {
        stand.effects.clear();
        stand.receive("p", new AttachMessage.ReportAgain(knownSize));
        stand.passUnderBeacon(400, "p");
        return stand.last(AttachMessage.Report.class, "p").orElseThrow().memberRecords().stream()
                .map(memberRecord -> memberRecord.node().name())
                .toList();
    }
}
