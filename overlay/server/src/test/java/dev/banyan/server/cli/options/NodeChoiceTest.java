package dev.banyan.server.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.server.access.AccessToken;
import dev.banyan.server.access.ServerPin;
import dev.banyan.server.cli.RecordedConsole;
import dev.banyan.server.cli.client.RemoteConnection;
import dev.banyan.server.cli.client.StoredLogin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeChoiceTest {
    /** A login in format 1, with a made-up secret and pin. */
    private static final String RECORDED =
            "{\"format\":1,\"token\":\"banyan-access1.AANhbm4BEREREREREREREREREREREREREREREREREREREREREREBIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIiIAAm4xAA4xMjcuMC4wLjE6NzQ0MwQ5cVE\"}\n";

    private final Map<String, String> environment = new HashMap<>();
    private final RecordedConsole console = RecordedConsole.with(environment);

    @TempDir
    Path home;

    private NodeChoice choice;
    private Path login;

    @BeforeEach
    void install() throws IOException {
        environment.put("HOME", home.toString());
        Path config = Files.writeString(
                home.resolve("node.conf"), "banyan.state-directory = \"" + home.resolve("state") + "\"");
        Files.createDirectory(home.resolve("state"));
        choice = new NodeChoice(config, environment);
        login = StoredLogin.locate(environment).file();
        Files.createDirectories(login.getParent());
    }

    private void setUpNode() throws IOException {
        Files.writeString(home.resolve("state/incarnation"), "1");
    }

    private void setVariable() {
        environment.put(
                AccessToken.VARIABLE,
                new AccessToken(List.of("127.0.0.1:7443"), new ServerPin(List.of(), "n1"), "ci", Optional.empty())
                        .encode());
    }

    private String chosen() {
        return choice.chooseRemote(console.console())
                .map(node -> ((RemoteConnection) node).token().grant())
                .orElse("local");
    }

    @Test
    void aStoredLoginAppliesUntilANodeIsSetUp() throws IOException {
        assertThat(chosen()).isEqualTo("local");
        Files.writeString(login, RECORDED);
        assertThat(chosen()).isEqualTo("ann");
        setUpNode();
        assertThat(chosen()).isEqualTo("local");
    }

    @Test
    void theVariableWinsOverTheLocalNodeAndTheLogin() throws IOException {
        Files.writeString(login, RECORDED);
        setUpNode();
        setVariable();
        assertThat(chosen()).isEqualTo("ci");
    }

    @Test
    void aScriptMayKeepSomethingElseInTheVariableOnAMachineWithANode() throws IOException {
        environment.put(AccessToken.VARIABLE, "an-admin-token");
        assertThatThrownBy(this::chosen).hasMessageContaining("not an access token");

        setUpNode();

        assertThat(chosen()).isEqualTo("local");
        assertThat(console.err()).contains("is not an access token").doesNotContain("an-admin-token");
    }

    @Test
    void aDamagedTokenNeverFallsBackToTheLocalNode() throws IOException {
        setUpNode();
        environment.put(AccessToken.VARIABLE, "banyan-access1.AAAA");
        assertThatThrownBy(this::chosen).hasMessageContaining("truncated");
    }

    @Test
    void aLocalCommandTellsARemoteUserThatItNeedsANode() throws IOException {
        setVariable();
        assertThatThrownBy(() -> choice.refuseTokenOnlyUser("banyan status"))
                .hasMessageContaining("'banyan status' does not work with an access token");
        setUpNode();
        choice.refuseTokenOnlyUser("banyan status");
    }

    @Test
    void anUnreadableLoginIsReportedWithoutItsContent() throws IOException {
        Files.writeString(login, RECORDED.replace(":1,", ":2,"));
        assertThatThrownBy(this::chosen).hasMessageContaining("format 2 of a later release");
        Files.writeString(login, RECORDED.substring(0, 50));
        assertThatThrownBy(this::chosen).hasMessage(login + " is damaged; run 'banyan login' again");
    }
}
