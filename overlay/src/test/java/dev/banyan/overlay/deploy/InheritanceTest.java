package dev.banyan.overlay.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.Progress;
import dev.banyan.overlay.deploy.core.Strategy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class InheritanceTest {
    private static final DeploymentKey SHOP = new DeploymentKey("shop", "");
    private static final DeployOptions NOTHING = DeployOptions.defaults();

    /** Deployed with {@code --where role=web --canary 1 --batch 25% --interval 3s --promote manual --max-failures 2}. */
    private static final Ledger LEDGER = LedgerCodecTest.entry(1, 0).ledger();

    private static final Generation LAST = LEDGER.head().orElseThrow();

    @Test
    void aStrictDeploymentInheritsOmittedOptionsExceptToleratedFailuresAndNamesThem() {
        Inheritance strict = new Inheritance(SHOP, LEDGER, NOTHING, true);

        assertThat(strict.selector(false)).isEqualTo("role=web");
        assertThat(strict.strategy())
                .usingRecursiveComparison()
                .ignoringFields("keepVersions", "gate.maxFailures")
                .isEqualTo(LAST.intent().strategy());
        assertThat(strict.strategy().gate().maxFailures()).isZero();
        assertThat(strict.notes("role=web"))
                .singleElement()
                .asString()
                .endsWith("--where role=web --canary 1 --batch 25% --interval 3s --promote manual");
    }

    @Test
    void anOptionThatIsSetWinsEvenWithItsDefaultValue() {
        Inheritance strict = new Inheritance(
                SHOP, LEDGER, NOTHING.withAllMembers().withCanary(0).withInterval(Duration.ZERO), true);

        assertThat(strict.selector(false)).isEmpty();
        assertThat(strict.strategy())
                .extracting(Strategy::canary, Strategy::manual, Strategy::interval, Strategy::batch)
                .containsExactly(0, false, Duration.ZERO, 25);
    }

    @Test
    void withoutStrictModeTheDefaultsApplyAndAWarningNamesTheSetting() {
        Inheritance released = new Inheritance(SHOP, LEDGER, NOTHING.withBatch(2), false);

        assertThat(released.selector(false)).isEmpty();
        assertThat(released.strategy().canary()).isZero();
        assertThat(released.notes(""))
                .singleElement()
                .asString()
                .contains("--where role=web --canary 1 --interval 3s", "banyan.deploy.strict");
    }

    @Test
    void aSelectorThatAnAbortHasWidenedIsNotInherited() {
        Progress was = LAST.progress();
        Progress aborted = new Progress(
                was.turn(), Progress.Phase.ABORTED, 0, false, was.waves(), was.targets(), List.of(), was.migration());
        Ledger ledger = Ledger.EMPTY.with(new Generation(LAST.intent().withSelectors("stage=test", ""), aborted));

        assertThatThrownBy(() -> new Inheritance(SHOP, ledger, NOTHING, true).selector(false))
                .hasMessageContainingAll("stage=test", "--where");
    }
}
