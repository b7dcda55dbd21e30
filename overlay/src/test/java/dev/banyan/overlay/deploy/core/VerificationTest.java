package dev.banyan.overlay.deploy.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.deploy.core.Report.State;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class VerificationTest {
    private static final long DEADLINE = Driver.SILENCE_TIMEOUT.toNanos();
    private static final Report CURRENT = Report.of(State.CURRENT, "");
    private static final Survey BOTH_CURRENT = with(CURRENT);
    private static final Survey ONE_SILENT = survey(Map.of("prompt", CURRENT), List.of("late"));

    private final Verification verification = new Verification(0);

    private static Survey with(Report late) {
        return survey(Map.of("prompt", CURRENT, "late", late), List.of());
    }

    private static Survey survey(Map<String, Report> reports, List<String> silent) {
        return new Survey(new TreeMap<>(reports), silent, Map.of(), (member, selector) -> true);
    }

    @ParameterizedTest
    @EnumSource(names = {"BEHIND", "ACTIVATING"})
    void aMemberThatCannotVerifyYetIsAwaitedAndAskedAgain(State state) {
        Survey starting = with(Report.of(state, ""));
        verification.recordResponses(starting);

        assertThat(verification.isFinished(1, starting)).isFalse();
        assertThat(verification.membersToAskAgain(1, starting)).isEmpty();
        assertThat(verification.isFinished(2, BOTH_CURRENT)).isFalse();
        assertThat(verification.membersToAskAgain(2, BOTH_CURRENT)).containsExactly("late");

        verification.recordResponses(BOTH_CURRENT);

        assertThat(verification.isFinished(3, BOTH_CURRENT)).isTrue();
        assertThat(verification.withUnverifiedAsSilent(BOTH_CURRENT).membersIn(State.CURRENT))
                .containsExactly("late", "prompt");
    }

    @Test
    void aMemberThatStaysBehindIsReportedAtTheDeadline() {
        Survey behind = with(Report.of(State.BEHIND, ""));
        verification.recordResponses(behind);

        assertThat(verification.isFinished(DEADLINE, behind)).isTrue();
        assertThat(verification.withUnverifiedAsSilent(behind).membersIn(State.BEHIND))
                .containsExactly("late");
    }

    @Test
    void anOfflineMemberIsNotAwaited() {
        verification.recordResponses(ONE_SILENT);

        assertThat(verification.isFinished(1, ONE_SILENT)).isTrue();
    }

    @Test
    void aMemberThatNeverTookUpTheRequestDoesNotPassAsVerified() {
        verification.recordResponses(ONE_SILENT);

        assertThat(verification.isFinished(DEADLINE, BOTH_CURRENT)).isTrue();
        assertThat(verification.withUnverifiedAsSilent(BOTH_CURRENT).membersIn(State.CURRENT))
                .containsExactly("prompt");
        assertThat(verification.withUnverifiedAsSilent(BOTH_CURRENT).silent()).containsExactly("late");
    }

    @Test
    void readingFilesMayOutlastTheDeadline() {
        verification.recordResponses(BOTH_CURRENT);

        assertThat(verification.isFinished(2 * DEADLINE, with(CURRENT.withFlagIf(Report.Flag.VERIFYING, true))))
                .isFalse();
    }
}
