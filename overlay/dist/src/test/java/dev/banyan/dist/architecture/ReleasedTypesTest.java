package dev.banyan.dist.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.banyan.overlay.Recording;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A new record component or case is binary compatible, but breaks patterns and exhaustive switches in applications. */
class ReleasedTypesTest {
    /** Only the top-level package, because importing the whole product takes several seconds. */
    private static final JavaClasses API = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar"))
            .withImportOption(location -> location.asURI().toString().matches(".*/dev/banyan/overlay/[^/]*"))
            .importPackages("dev.banyan.overlay");

    @Test
    void releasedRecordsEnumsAndSealedTypesKeepTheirComponentsAndCases() throws IOException {
        List<String> shapes = API.stream()
                .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                // Concrete classes have no cases, and some need optional libraries to load.
                .filter(type -> type.isEnum()
                        || type.isRecord()
                        || type.isInterface()
                        || type.getModifiers().contains(JavaModifier.ABSTRACT))
                .map(JavaClass::reflect)
                .flatMap(type -> parts(type).map(parts -> type.getName() + " " + parts.toList()).stream())
                .sorted()
                .toList();
        Recording.of("types").verify(shapes);
    }

    private static Optional<Stream<String>> parts(Class<?> type) {
        if (type.isEnum()) {
            return Optional.of(Arrays.stream(type.getEnumConstants()).map(constant -> ((Enum<?>) constant).name()));
        }
        if (type.isRecord()) {
            return Optional.of(Arrays.stream(type.getRecordComponents()).map(component -> component.getName()));
        }
        return Optional.ofNullable(type.getPermittedSubclasses())
                .map(cases -> Arrays.stream(cases).map(Class::getSimpleName).sorted());
    }
}
