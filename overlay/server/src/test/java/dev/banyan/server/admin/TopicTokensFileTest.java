package dev.banyan.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.banyan.tree.config.Section;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TopicTokensFileTest {
    private static final String SECRET = "0123456789abcdef";
    private static final String TEXT = "# Köln\rshop { token = \"" + SECRET + "\", publish = [\"orders\"] }\r";

    @TempDir
    Path directory;

    private List<?> read(String text, String charset) throws IOException {
        Path file = Files.write(directory.resolve("tokens.conf"), text.getBytes(Charset.forName(charset)));
        return TopicTokensFile.read(
                Section.at(ConfigFactory.parseMap(Map.of("admin.file", file.toString())), "admin"), "file");
    }

    @Test
    void bareCarriageReturnsAndUtf16AreAccepted() throws IOException {
        assertThat(read(TEXT, "UTF-8")).hasSize(1);
        assertThat(read(TEXT, "UTF-16")).hasSize(1);
    }

    @Test
    void anEightBitEncodingIsRefusedWithItsCause() {
        assertThatThrownBy(() -> read(TEXT, "windows-1252"))
                .hasMessageContaining("tokens.conf: line 1 is not valid UTF-8");
    }

    @Test
    void aSyntaxErrorGivesItsLineWithoutQuotingTheToken() {
        assertThatThrownBy(() -> read("\nshop { \"" + SECRET + "\" }", "UTF-8"))
                .hasMessageContaining("is malformed in line 2")
                .hasMessageNotContaining(SECRET);
    }
}
