package dev.banyan.dist.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import dev.banyan.overlay.Repository;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each module has one root package, and depends only on the modules below it. */
@Tag("long")
class ModulesTest {
    private static final JavaClasses PRODUCT = Product.classes();

    @ParameterizedTest
    @CsvSource({"tree-builder, tree", "overlay, overlay", "overlay/sim, sim", "overlay/server, server", "bench, bench"})
    void aModuleContainsOnlyItsOwnPackages(String module, String root) {
        Path output = Repository.ROOT.resolve(module).resolve("target");

        assertThat(PRODUCT.stream().filter(type -> location(type).startsWith(output)))
                .isNotEmpty()
                .allMatch(type -> type.getName().startsWith(Product.PACKAGE + "." + root + "."));
    }

    /** Returns the class file, or a path below the jar that contains it. */
    private static Path location(JavaClass type) {
        String uri = type.getSource().orElseThrow().getUri().toString();
        return Path.of(URI.create(uri.replaceFirst("^jar:", "")));
    }

    @Test
    void dependenciesPointFromTheBenchToTheTreeBuilder() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("tree-builder")
                .definedBy("dev.banyan.tree..")
                .layer("library")
                .definedBy("dev.banyan.overlay..")
                .layer("sim")
                .definedBy("dev.banyan.sim..")
                .layer("server")
                .definedBy("dev.banyan.server..")
                .layer("bench")
                .definedBy("dev.banyan.bench..")
                .whereLayer("tree-builder")
                .mayNotAccessAnyLayer()
                .whereLayer("library")
                .mayOnlyAccessLayers("tree-builder")
                .whereLayer("sim")
                .mayOnlyAccessLayers("library", "tree-builder")
                .whereLayer("server")
                .mayOnlyAccessLayers("library", "tree-builder")
                .check(PRODUCT);
    }

    @Test
    void theLibraryUsesNoCommandLineHttpServerOrLoggingBackend() {
        noClasses()
                .that()
                .resideInAnyPackage("dev.banyan.tree..", "dev.banyan.overlay..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "picocli..",
                        "org.apache.pekko.http..",
                        "io.netty.handler.codec.http..",
                        "com.sun.net.httpserver..",
                        "io.prometheus..",
                        "ch.qos.logback..")
                .check(PRODUCT);
    }

    @Test
    void oneClassOfTheLibraryUsesBouncyCastle() {
        noClasses()
                .that()
                .resideInAnyPackage("dev.banyan.tree..", "dev.banyan.overlay..")
                .and()
                .doNotHaveSimpleName("BouncyCastleP256")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.bouncycastle..")
                .check(PRODUCT);
    }
}
