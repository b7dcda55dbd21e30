package dev.banyan.overlay.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.Progress;
import dev.banyan.overlay.deploy.core.Strategy;
import dev.banyan.overlay.deploy.records.DeploymentKey;
import dev.banyan.overlay.deploy.records.LedgerCodecTest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class OptionInheritanceTest {
    private static final DeploymentKey SHOP = new DeploymentKey("shop", "");
    private static final DeployOptions NOTHING = DeployOptions.defaults();

    /** Deployed with {@code --where role=web --canary 1 --batch 25% --interval 3s --promote manual --max-failures 2}. */
    private static final Ledger LEDGER = LedgerCodecTest.entry(1, 0).ledger();

    private static final Generation LAST = LEDGER.head().orElseThrow();

    @Test
    void aDeploymentInheritsOmittedOptionsExceptToleratedFailuresAndNamesThem() {
        OptionInheritance inheritance = new OptionInheritance(SHOP, LEDGER, NOTHING);

        assertThat(inheritance.selector("", false)).isEqualTo("role=web");
        assertThat(inheritance.strategy())
                .usingRecursiveComparison()
                .ignoringFields("gate.maxFailures")
                .isEqualTo(LAST.intent().strategy());
        assertThat(inheritance.strategy().gate().maxFailures()).isZero();
        assertThat(inheritance.inheritedOptionsNote("role=web"))
                .get()
                .asString()
                .contains("--where role=web --canary 1 --batch 25% --interval 3s --promote manual");
    }

    @Test
    void anOptionThatIsSetWinsEvenWithItsDefaultValue() {
        OptionInheritance inheritance = new OptionInheritance(
                SHOP, LEDGER, NOTHING.withAllMembers().withCanary(0).withInterval(Duration.ZERO));

        assertThat(inheritance.selector("", false)).isEmpty();
        assertThat(inheritance.strategy())
                .extracting(Strategy::canary, Strategy::manual, Strategy::interval, Strategy::batch)
                .containsExactly(0, false, Duration.ZERO, 25);
    }

    @Test
    void aNameThatHasHadEnvironmentsDoesNotDefaultToAllMembers() {
        OptionInheritance first = new OptionInheritance(SHOP, Ledger.EMPTY, NOTHING);

        assertThat(first.selector("", false)).isEmpty();
        assertThatThrownBy(() -> first.selector("", true)).hasMessageContaining("--where");
    }

    @Test
    void aSelectorThatAnAbortHasWidenedIsNotInherited() {
        Progress was = LAST.progress();
        Progress aborted = new Progress(
                was.turn(), Progress.Phase.ABORTED, 0, false, was.waves(), was.targets(), List.of(), was.migration());
        Ledger ledger = Ledger.EMPTY.with(new Generation(LAST.intent().withSelectors("stage=test", ""), aborted));

        assertThatThrownBy(() -> new OptionInheritance(SHOP, ledger, NOTHING).selector("", false))
                .hasMessageContainingAll("stage=test", "--where");
    }
}
