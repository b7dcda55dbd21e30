package dev.banyan.server.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.platform.OperatingSystem;
import dev.banyan.server.cli.AdminCommandTest;
import dev.banyan.server.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConsoleCommandTest extends AdminCommandTest {
    private static final String CODE = "{\"path\":\"/console#c0de\",\"validSeconds\":300,\"readOnly\":false}";

    @Test
    void printsAnAddressThatWorksOnce() {
        admin.answers("POST /v1/console", 200, CODE);

        assertThat(run("console")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(run("console", "--read-only")).isEqualTo(ExitCode.OK);

        assertThat(recorded.out().lines()).hasSize(2).allMatch(("http://" + admin.address() + "/console#c0de")::equals);
        assertThat(recorded.err()).contains("within 5 min");
        assertThat(admin.requests()).containsExactly("POST /v1/console {}", "POST /v1/console {\"readOnly\":true}");
    }

    @Test
    void opensABrowserOnlyWhereThereIsADesktop() {
        assertThat(Browser.openCommand(OperatingSystem.LINUX, Map.of("DISPLAY", ":0")))
                .containsExactly("xdg-open");
        assertThat(Browser.openCommand(OperatingSystem.LINUX, Map.of("WAYLAND_DISPLAY", "wayland-0")))
                .containsExactly("xdg-open");
        assertThat(Browser.openCommand(OperatingSystem.LINUX, Map.of())).isEmpty();
        assertThat(Browser.openCommand(
                        OperatingSystem.LINUX,
                        Map.of("DISPLAY", "localhost:10.0", "SSH_CONNECTION", "10.0.0.9 1 10.0.0.7 22")))
                .isEmpty();
        assertThat(Browser.openCommand(OperatingSystem.MACOS, Map.of())).containsExactly("open");
        assertThat(Browser.openCommand(OperatingSystem.WINDOWS, Map.of())).containsExactly("explorer.exe");
    }

    @Test
    void otherUsersDoNotSeeTheCode() throws IOException {
        Path page = temporary.resolve("console.html");

        assertThat(Browser.open(List.of("true"), page, "http://127.0.0.1:7371/console#c0de"))
                .isTrue();

        assertThat(page).content().contains("url=http://127.0.0.1:7371/console#c0de\"");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(page)))
                .isEqualTo("rw-------");
        assertThat(Browser.open(List.of("no-such-program"), page, "http://127.0.0.1:7371/console#c0de"))
                .isFalse();
    }
}
