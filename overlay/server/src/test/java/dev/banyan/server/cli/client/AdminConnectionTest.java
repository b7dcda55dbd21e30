package dev.banyan.server.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.cli.AdminCommandTest;
import dev.banyan.server.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What commands say when a node cannot be asked. */
@Tag("long")
class AdminConnectionTest extends AdminCommandTest {
    private static final String EMPTY = "{\"transfers\":[]}";

    @Test
    void aConfigurationThatIsNotThereIsNamedAndWrongUsage() {
        assertThat(recorded.run("transfer", "list", "--node", "no/such.conf")).isEqualTo(ExitCode.USAGE);
        assertThat(recorded.err()).hasLineCount(1).contains("no/such.conf");
        assertThat(recorded.out()).isEmpty();
    }

    @Test
    void aNodeThatDoesNotAnswerIsNamedWithItsAddressItsConfigurationAndHowToStartIt() {
        String address = admin.address();
        admin.close();

        assertThat(run("transfer", "list")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err())
                .hasLineCount(1)
                .startsWith("banyan: no response from " + address)
                .contains(admin.config(), "start it with 'banyan node --config " + admin.config() + "'");
    }

    @Test
    void aNodeThatNeverRanCountsAsOneThatDoesNotAnswerThoughItsTokenIsMissing() throws IOException {
        Files.delete(admin.stateFile("admin.token"));
        admin.close();

        assertThat(run("transfer", "list")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).hasLineCount(1).contains("no response from " + admin.address());
    }

    @Test
    void aBusyNodeHasAsMuchTimeToOpenAWebSocketAsForAnyResponse() {
        admin.respondsAfter(Duration.ofSeconds(4));

        assertThat(run("publish", "news", "hello")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("returned an error: nothing is at GET /v1/topics/news/publish");
    }

    @Test
    void aMissingTokenIsNamedWithItsFile() throws IOException {
        Files.delete(admin.stateFile("admin.token"));

        assertThat(run("transfer", "list")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err())
                .hasLineCount(1)
                .startsWith("banyan: cannot read " + admin.stateFile("admin.token") + ": no such file");
    }

    @Test
    void aFileWithoutATokenIsNamed() throws IOException {
        Files.writeString(admin.stateFile("admin.token"), "\n");

        assertThat(run("transfer", "list")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err())
                .hasLineCount(1)
                .contains(admin.stateFile("admin.token") + " does not contain a token");
    }

    @Test
    void aRejectedTokenIsAttributedToAnotherNodeOrRun() throws IOException {
        Files.writeString(admin.stateFile("admin.token"), "decaf");

        assertThat(run("transfer", "list")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err())
                .hasLineCount(1)
                .contains(
                        admin.address(),
                        admin.stateFile("admin.token").toString(),
                        "belongs to another node or to an earlier run");
        assertThat(admin.requests()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"400", "404", "405", "409", "413", "503"})
    void whyANodeRefusesIsSaidInItsWords(int status) {
        admin.answers("GET /v1/transfers", status, "{\"error\":\"the disk is on fire\"}");

        assertThat(run("transfer", "list")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err())
                .isEqualTo("banyan: the node at " + admin.address() + " returned an error: the disk is on fire\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"200 | <html>", "200 | {}", "200 | null", "200 | []", "500 | oops", "404 | {}"})
    void whatAnswersOtherwiseThanANodeIsNamed(int status, String body) {
        admin.answers("GET /v1/transfers", status, body);

        assertThat(run("transfer", "list")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err())
                .hasLineCount(1)
                .startsWith("banyan: " + admin.address() + " is not a Banyan admin API (unexpected response, HTTP "
                        + status + ")");
    }

    @ParameterizedTest
    @CsvSource({"admin.port = 0", "tree.fan-out = 3"})
    void aNodeWithAnyFreePortHasToldItsAddress(String line) throws IOException {
        admin.configure(line);
        Files.writeString(admin.stateFile("admin.address"), admin.address() + "\n");
        admin.answers("GET /v1/transfers", 200, EMPTY);

        assertThat(run("transfer", "list", "--json")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEqualTo("[]\n");
    }

    @Test
    void aNodeThatHasNotToldItsAddressDoesNotRun() throws IOException {
        admin.configure("admin.port = 0");

        assertThat(run("transfer", "list")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err())
                .hasLineCount(1)
                .contains(
                        "is not running",
                        admin.stateFile("admin.address").toString(),
                        "'banyan node --config " + admin.config() + "'");
    }

    @Test
    void anAddressThatIsNoneIsNamedWithItsFile() throws IOException {
        admin.configure("admin.port = 0");
        Files.writeString(admin.stateFile("admin.address"), "http://somewhere/");

        assertThat(run("transfer", "list")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err())
                .hasLineCount(1)
                .contains(admin.stateFile("admin.address") + " does not contain an address");
    }

    @Test
    void settingsGivenToTheCommandWin() throws IOException {
        String port = admin.address().substring(admin.address().indexOf(':') + 1);
        admin.configure("admin.port = 1");
        admin.answers("GET /v1/transfers", 200, EMPTY);

        assertThat(run("transfer", "list", "--set", "banyan.admin.port=" + port, "--set", "banyan.admin.host=0.0.0.0"))
                .as(recorded.err())
                .isEqualTo(ExitCode.OK);
    }

    @Test
    void aSettingWithoutAValueIsWrongUsage() {
        assertThat(run("transfer", "list", "--set", "banyan.admin.port")).isEqualTo(ExitCode.USAGE);
        assertThat(recorded.err()).hasLineCount(1).contains("KEY=VALUE", "'banyan.admin.port'");
    }

    @Test
    void aNodeWithoutAStateDirectoryTakesNoCommands() {
        assertThat(run("transfer", "list", "--set", "banyan.state-directory=\"\""))
                .isEqualTo(ExitCode.USAGE);
        assertThat(recorded.err()).hasLineCount(1).contains(admin.config(), "banyan.state-directory");
    }
}
