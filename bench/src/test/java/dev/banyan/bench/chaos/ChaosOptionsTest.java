package dev.banyan.bench.chaos;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.bench.chaos.history.FaultKind;
import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.options.Parsed;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ChaosOptionsTest {
    private static final Map<FaultKind, String> NO_ROOT = Map.of(FaultKind.PARTITION, "it requires root");

    private static ChaosOptions options(boolean faultsRequired) {
        return Parsed.options(ChaosOptions.class, "--nodes 4" + (faultsRequired ? " --faults kill,partition" : ""));
    }

    @Test
    void aRunIsRefusedIfTheMachineLacksAFaultThatTheUserHasNamed() {
        assertThatThrownBy(() -> options(true).requireFaults(NO_ROOT))
                .isInstanceOf(BenchException.class)
                .hasMessage("the fault partition cannot run: it requires root; correct that, or remove partition from"
                        + " --faults");
    }

    @Test
    void aDefaultRunUsesTheFaultsThatTheMachineHas() {
        assertThatCode(() -> options(false).requireFaults(NO_ROOT)).doesNotThrowAnyException();
    }
}
