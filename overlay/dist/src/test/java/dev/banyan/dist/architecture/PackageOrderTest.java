package dev.banyan.dist.architecture;

import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The order of packages that the architecture page shows. */
@Tag("long")
class PackageOrderTest {
    private static final JavaClasses PRODUCT = Product.classes();

    @ParameterizedTest
    @CsvSource({
        "overlay, base net engine group topic files deploy node",
        "server, http service identity access mirror admin daemon cli"
    })
    void aPackageUsesOnlyThoseBeforeIt(String module, String order) {
        List<String> packages = Stream.of(order.split(" "))
                .map(name -> module + "." + name + "..")
                .toList();
        for (int i = 1; i < packages.size(); i++) {
            forbid(String.join(" ", packages.subList(0, i)), packages.get(i));
        }
        assertThat(PRODUCT.that(in(module + "..")
                        .and(in(module + " " + String.join(" ", packages)).negate())))
                .as("classes in a package that has no place in the order")
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "overlay, overlay.*..",
        "overlay.files.. overlay.deploy.., overlay.topic..",
        "tree.nice, tree.narada tree.planned tree.attach",
        "tree.narada tree.planned, tree.nice tree.attach",
        "overlay.. server.. tree.actor tree.attach tree.member, tree.sim sim"
    })
    void independentPackagesStayApart(String users, String unused) {
        forbid(users, unused);
    }

    @ParameterizedTest
    @ValueSource(strings = {"tree", "overlay"})
    void theLibrariesHaveNoCycles(String module) {
        slices().matching(Product.PACKAGE + "." + module + ".(**)")
                .should()
                .beFreeOfCycles()
                .check(PRODUCT);
    }

    @Test
    void featuresReachTheGroupOnlyThroughItsContext() {
        String context = "GroupContext|GroupHost|GroupSettings|TransferFeature|Callbacks|Recipients";
        noClasses()
                .that(in("overlay.topic.. overlay.files.. overlay.deploy.."))
                .should()
                .dependOnClassesThat(in("overlay.group")
                        .and(nameMatching(".*[.](" + context + ")([$].*)?").negate()))
                .check(PRODUCT);
    }

    @Test
    void theChaosCheckerSharesNoCodeWithTheNodes() {
        classes()
                .that(in("bench.chaos.check bench.chaos.history"))
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("java..", "org.jspecify..", Product.PACKAGE + ".bench.chaos..")
                .check(PRODUCT);
    }

    private static void forbid(String users, String unused) {
        noClasses().that(in(users)).should().dependOnClassesThat(in(unused)).check(PRODUCT);
    }

    /** @param packages separated by spaces; a trailing {@code ..} includes the subpackages */
    private static DescribedPredicate<JavaClass> in(String packages) {
        return JavaClass.Predicates.resideInAnyPackage(Stream.of(packages.split(" "))
                .map(name -> Product.PACKAGE + "." + name)
                .toArray(String[]::new));
    }
}
