package dev.banyan.server.cli.download;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.server.cli.TestConsole;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NetrcTest {
    private final Netrc netrc = Netrc.parse("""
            # machine commented.test login no password no
            machine One.test login me password #1 # a comment\r
            macdef init
            machine macro.test login no password no

            machine two.test
            \tpassword "a \\"b\\" machine"
            \taccount ignored
            machine one.test login second password no
            default login anonymous password no
            """);

    @Test
    void readsTheFirstEntryOfEachMachineAndNoDefault() {
        assertThat(netrc.login("one.test")).contains("me:#1");
        assertThat(netrc.login("TWO.test")).contains(":a \"b\" machine");
        assertThat(netrc.login("commented.test")).isEmpty();
        assertThat(netrc.login("macro.test")).isEmpty();
        assertThat(netrc.login("other.test")).isEmpty();
    }

    @Test
    void aNonBreakingSpaceSeparatesWords() {
        assertThat(Netrc.parse("machine\u00A0a.test login me password p\u00A0").login("a.test"))
                .contains("me:p");
    }

    @Test
    void skipsAByteOrderMark(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("netrc"), "\uFEFFmachine a.test login me password p\r\n");
        assertThat(Netrc.read(new TestConsole().console(), Map.of("NETRC", file.toString()))
                        .login("a.test"))
                .contains("me:p");
    }

    @Test
    void addsALoginOnlyToARequestWithoutOtherCredentials() {
        FetchOptions plain = FetchOptions.defaults();
        FetchOptions token = plain.withHeaders(Map.of("authorization", "Bearer t"));
        assertThat(netrc.addLogin(URI.create("https://one.test/a"), plain).headers())
                .containsEntry("Authorization", "Basic bWU6IzE=");
        assertThat(netrc.addLogin(URI.create("https://one.test/a"), token)).isEqualTo(token);
        assertThat(netrc.addLogin(URI.create("https://u:p@one.test/a"), plain)).isEqualTo(plain);
        assertThat(netrc.addLogin(URI.create("https://one.test/a?X-Amz-Signature=s"), plain))
                .isEqualTo(plain);
    }
}
