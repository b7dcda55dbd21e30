package dev.banyan.tree.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;

class ApplicationLoaderTest {
    @Test
    void showsTheManifestsOfPekkoAlone() {
        assertThat(ApplicationLoader.find().resources(JarFile.MANIFEST_NAME))
                .isNotEmpty()
                .allMatch(manifest -> manifest.getPath().contains("pekko"));
    }

    @Test
    void findsEachFileOfDefaultsOnce() {
        assertThat(ApplicationLoader.find().resources("reference.conf"))
                .containsExactlyElementsOf(
                        getClass().getClassLoader().resources("reference.conf").toList());
    }
}
