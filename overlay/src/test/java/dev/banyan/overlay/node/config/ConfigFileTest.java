package dev.banyan.overlay.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import dev.banyan.overlay.base.platform.RootAccess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigFileTest {
    @TempDir
    Path directory;

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"local.conf\"", "\"local\"", "required(\"local.conf\")", "%s", "file(%s)"})
    void anIncludedFileIsReadLikeTheIncludingOne(String form) throws IOException {
        Path local = directory.resolve("local.conf");
        Path file = write("node.conf", "include " + form.formatted(ConfigUtil.quoteString(local.toString())));

        Files.writeString(local, "# site\rcity = Köln\r", StandardCharsets.UTF_16);
        assertThat(ConfigFile.parse(file).getString("city")).isEqualTo("Köln");

        Files.writeString(local, "city = Köln", StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> ConfigFile.parse(file)).hasMessageContaining(local + ": line 1 is not valid UTF-8");
    }

    @Test
    void aNameWithoutAnExtensionIncludesEverySyntax() throws IOException {
        write("local.conf", "a = conf");
        write("local.json", "{\"a\": \"json\", \"b\": \"json\"}");
        write("local.properties", "b=properties\nc=x:y");

        assertThat(ConfigFile.parse(write("node.conf", "include \"local\""))
                        .root()
                        .unwrapped())
                .isEqualTo(Map.of("a", "conf", "b", "json", "c", "x:y"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"none.conf\"", "file(\"none.conf\")"})
    void onlyARequiredIncludeMustExist(String form) throws IOException {
        assertThat(ConfigFile.parse(write("node.conf", "include " + form)).root())
                .isEmpty();
        Path file = write("node.conf", "include required(" + form + ")");
        assertThatThrownBy(() -> ConfigFile.parse(file)).hasMessageContaining("includes none.conf");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void anOptionalIncludeThatExistsMustBeReadable() throws IOException {
        // Not even root may read this file.
        Files.createSymbolicLink(directory.resolve("local.conf"), Path.of("/proc/sys/vm/drop_caches"));
        Path file = write("node.conf", "include \"local.conf\"");

        assertThatThrownBy(() -> ConfigFile.parse(file)).hasMessageContaining("local.conf: permission denied");
    }

    @Test
    void anIncludeCycleIsRefusedWithTheNameOfOneOfItsFiles() throws IOException {
        write("local.conf", "include \"node.conf\"");
        Path file = write("node.conf", "include \"local.conf\"");

        assertThatThrownBy(() -> ConfigFile.parse(file))
                .hasMessageEndingWith("local.conf: includes are nested more than 50 deep; check them for a cycle");
    }

    @Test
    void deepNestingIsRefusedWithTheNameOfTheFile() throws IOException {
        Path file = write("deep.conf", "x = " + "[".repeat(50_000) + "]".repeat(50_000));

        assertThatThrownBy(() -> ConfigFile.parse(file))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("deep.conf: lists or objects are nested too deeply");
    }

    @Test
    void settingsAreAppendedInTheEncodingOfTheFile() throws IOException {
        Path file = Files.writeString(directory.resolve("node.conf"), "\uFEFFa = x\r\n", StandardCharsets.UTF_16LE);

        RootAccess.append(file, "b = y\n");

        assertThat(ConfigFile.parse(file).root().unwrapped()).isEqualTo(Map.of("a", "x", "b", "y"));
    }
}
