package dev.banyan.dist.architecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;

/** All classes of Banyan that are not tests. */
final class Product {
    static final String PACKAGE = "dev.banyan";

    /** Imported once per JVM, because the import takes several seconds. */
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages(PACKAGE);

    private Product() {}

    static JavaClasses classes() {
        return CLASSES;
    }
}
