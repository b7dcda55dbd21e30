package dev.banyan.tree.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;

class ApplicationLoaderTest {
    @Test
    void pekkosDefaultsLoseOnlyTheirComments() {
        Config plain = ConfigFactory.parseResources(getClass().getClassLoader(), "reference.conf")
                .resolve();
        Config reduced = ConfigFactory.parseResources(ApplicationLoader.ofLibrary(), "reference.conf")
                .resolve();

        assertThat(reduced.root().unwrapped()).isEqualTo(plain.root().unwrapped());
        assertThat(plain.getValue("pekko.loglevel").origin().comments()).isNotEmpty();
        assertThat(reduced.getValue("pekko.loglevel").origin().comments()).isEmpty();
    }

    @Test
    void aFileWithAMultiLineStringIsUnchanged() {
        String text = "a = \"\"\"\n  # content\n\n\"\"\"\n";
        assertThat(UncommentedFile.strip(text)).isEqualTo(text);
    }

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
