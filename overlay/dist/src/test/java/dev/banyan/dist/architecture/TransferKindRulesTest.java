package dev.banyan.dist.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import java.lang.reflect.RecordComponent;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new kind of transfer must be one new type, for which the compiler lists the places that need a decision. */
@Tag("long")
class TransferKindRulesTest {
    private static final JavaClasses PRODUCT = Product.classes();
    private static final String BULK = "dev\\.banyan\\.overlay\\.engine\\.bulk\\.";

    @Test
    void onlyTheCodecSeesTheWireFieldsThatEncodeTheKind() {
        classes()
                .that()
                .haveNameMatching(BULK + "WireHeader(\\$.*)?")
                .should()
                .onlyHaveDependentClassesThat()
                .haveNameMatching(BULK + "(WireHeader|TransferSchema)(\\$.*)?")
                .check(PRODUCT);
    }

    @Test
    void theHeaderHasNoFlagsBesideItsKind() {
        assertThat(TransferHeader.class.getRecordComponents())
                .<Class<?>>extracting(RecordComponent::getType)
                .containsOnlyOnce(TransferKind.class)
                .doesNotContain(Optional.class, boolean.class);
    }

    /** A {@code case} with several patterns compiles to {@code instanceof}, so each kind needs its own case. */
    @Test
    void kindsAreDistinguishedByTheirMethodsOrASwitchAndNeverByInstanceof() {
        assertThat(PRODUCT.stream()
                        // The generated equals method of a record is no dispatch.
                        .filter(type -> !type.isAssignableTo(TransferKind.class))
                        .flatMap(type -> type.getCodeUnits().stream())
                        .flatMap(code -> code.getInstanceofChecks().stream())
                        .filter(check -> check.getRawType().isAssignableTo(TransferKind.class)))
                .isEmpty();
    }
}
