package dev.banyan.server.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.cli.AdminCommandTest;
import dev.banyan.server.cli.ExitCode;
import org.junit.jupiter.api.Test;

class ReleaseListCommandTest extends AdminCommandTest {
    private static String version(String member, char digit, boolean present) {
        return """
                {"member":"%s","name":"app","version":"%s","present":%s,"before":"","transfer":"node-1/17/3","source":"node-1",\
                "bytes":4100000,"names":120,"owners":false,"since":"2024-01-01T00:00:00Z"}""".formatted(member, String.valueOf(digit).repeat(64), present);
    }

    private static String report(String... versions) {
        return "{\"versions\":[" + String.join(",", versions) + "],\"silent\":[\"node-4\"],\"members\":[]}";
    }

    @Test
    void printsALineForEachVersionAndWhoIsSilent() {
        admin.answers(
                "GET /v1/releases?name=app",
                200,
                report(
                        version("node-2", 'a', false),
                        version("node-2", 'b', true),
                        version("node-3", 'a', false),
                        version("node-3", 'b', true)));

        assertThat(run("release", "list", "app")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out().lines().map(line -> line.replaceAll(" +", " ")))
                .containsExactly(
                        "directory version current on previous on size entries source",
                        "app bbbbbbbbbbbb 2 0 4.1 MB 120 node-1",
                        "app aaaaaaaaaaaa 0 2 4.1 MB 120 node-1");
        assertThat(recorded.err()).isEqualTo("banyan: no response from node-4\n");
    }

    @Test
    void rollbackFollowsTheOrderAsSendDoes() {
        String done = """
                {"id":"node-1/17/4","fileName":"app","fileBytes":0,"members":2,"verified":%s,"failed":0,"verifiedBytes":0,"bytesSent":0,\
                "seconds":0.1,"done":true,"error":null,"unfinished":[],"missing":[%s],"notes":[],"savings":{"notPatched":{}}}""";
        String missing = "{\"member\":\"node-3\",\"outcome\":\"FAILED\",\"detail\":\"it has no such version\"}";
        admin.answers("POST /v1/releases/app/rollback", 202, done.formatted(2, ""))
                .answers("POST /v1/releases/my%20app/rollback", 202, done.formatted(1, missing));

        assertThat(run("rollback", "app")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEqualTo("app: 2 of 2 verified in 0.1 s (node-1/17/4)\n");
        assertThat(run("rollback", "my app", "--version-id", "3f2a", "--to", "role=web"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(recorded.out()).contains("node-3", "it has no such version");
        assertThat(admin.requests())
                .contains("POST /v1/releases/my%20app/rollback {\"version\":\"3f2a\",\"to\":[\"role=web\"]}");
    }

    @Test
    void namesTheMembersThatDifferOrHaveNoVersion() {
        String versions = String.join(
                ",", version("node-2", 'b', true), version("node-3", 'b', true), version("node-4", 'a', true));
        admin.answers("GET /v1/releases", 200, """
                {"versions":[%s],"silent":[],"members":["node-1","node-2","node-3","node-4","node-5"]}""".formatted(versions));

        assertThat(run("release", "list")).isEqualTo(ExitCode.OK);
        assertThat(recorded.err().lines())
                .containsExactly("banyan: app is at version aaaaaaaaaaaa on node-4", "banyan: app is not on node-5");
    }

    @Test
    void rollbackPrintsItsVersionAndHowToRepeatIt() {
        admin.answers("POST /v1/releases/app/rollback", 202, """
                {"id":"node-1/17/4","fileName":"app","fileBytes":0,"members":2,"verified":1,"failed":1,"verifiedBytes":0,"bytesSent":0,\
                "seconds":0.1,"done":true,"error":null,"unfinished":[],"missing":[{"member":"node-3","outcome":"FAILED","detail":"modified"}],\
                "notes":[],"savings":{"notPatched":{}},"rollbackVersion":"%s"}""".formatted("a".repeat(64)));

        assertThat(run("rollback", "app")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.out()).startsWith("app: rolling back to version aaaaaaaaaaaa\napp: 1 of 2 verified");
        assertThat(recorded.err())
                .contains("'banyan rollback app --version-id aaaaaaaaaaaa'")
                .doesNotContain("sending");
    }
}
