package dev.banyan.server.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.cli.AdminCommandTest;
import dev.banyan.server.cli.ExitCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ReloadCommandTest extends AdminCommandTest {
    private static final String NOTHING = "{\"changed\":[],\"needRestart\":[],\"certificate\":null}";

    @Test
    void saysThatNothingHasChanged() {
        admin.answers("POST /v1/reload", 200, NOTHING);

        assertThat(run("reload")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(run("reload", "--json")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEqualTo("no settings changed\n" + NOTHING + "\n");
    }

    @Test
    void saysUntilWhenNewCertificatesAreValid() {
        admin.answers("POST /v1/reload", 200, """
                {"changed":[{"setting":"banyan.security.key","from":"a.key","to":""}],"needRestart":[],
                "certificate":{"subject":"CN=node-1","validUntil":"2027-01-01T12:00:00Z","daysLeft":12,"renew":true,"problem":null}}""");

        assertThat(run("reload")).as(recorded.err()).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEqualTo("""
                applied: banyan.security.key = "" (was a.key)
                certificates reloaded: valid until 2027-01-01, 12 days left (CN=node-1): renew it
                """);
    }
}
