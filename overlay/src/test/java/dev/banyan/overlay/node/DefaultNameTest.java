package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class DefaultNameTest {
    @TempDir
    Path directory;

    private static String nameOf(OverlaySettings settings) {
        try (Overlay node = Overlay.start(settings)) {
            return node.name();
        }
    }

    @Test
    void instancesOnOneHostGetDifferentNames() {
        assertThat(nameOf(OverlaySettings.load()))
                .matches(".+-[0-9a-f]{8}")
                .isNotEqualTo(nameOf(OverlaySettings.load()));
    }

    @Test
    void aStateDirectoryKeepsTheNameUnlessOneIsSet() {
        OverlaySettings settings = OverlaySettings.load().withStateDirectory(directory.resolve("state"));

        assertThat(nameOf(settings)).isEqualTo(nameOf(settings));
        assertThat(nameOf(settings.withName("chosen"))).isEqualTo("chosen");
    }

    @Test
    void aDamagedNameIsReplaced() throws IOException {
        Path file = Files.writeString(directory.resolve("name"), "\0\0\0");

        String name = nameOf(OverlaySettings.load().withStateDirectory(directory));

        assertThat(file).hasContent("banyan-name 1\n" + name);
    }

    @Test
    void aNameInTheFirstFormatIsKept() throws IOException {
        Files.writeString(directory.resolve("name"), "banyan-name 1\nshop-3fa4c21b\n");

        assertThat(nameOf(OverlaySettings.load().withStateDirectory(directory))).isEqualTo("shop-3fa4c21b");
    }
}
