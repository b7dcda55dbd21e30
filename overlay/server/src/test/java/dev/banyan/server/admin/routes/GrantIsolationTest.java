package dev.banyan.server.admin.routes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.access.Caller;
import dev.banyan.server.access.Grant;
import dev.banyan.server.access.GrantShares;
import dev.banyan.server.access.Permissions;
import dev.banyan.server.access.Verb;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The tables of the remote port that all grants share. */
class GrantIsolationTest {
    private static Caller caller(String grant) {
        Permissions reading = new Permissions(List.of("*"), List.of("*"), "", List.of(Verb.READ));
        return Caller.of(new Grant(grant, grant, reading, 0, 0, "hash", null));
    }

    @Test
    void theLoginsOfOneGrantDoNotEvictThoseOfAnother() {
        RemoteConsoles consoles = new RemoteConsoles();
        String code = consoles.newLoginCode(caller("person"));

        for (int job = 0; job < 300; job++) {
            consoles.newLoginCode(caller("ci").withReportedJob("job " + job));
        }

        assertThat(consoles.open(code)).isPresent();
    }

    @Test
    void aGrantGetsOnlyItsShareOfTheTotal() {
        GrantShares shares = new GrantShares(2, 3);

        assertThat(shares.tryAdd("a", 2)).isTrue();
        assertThat(shares.tryAdd("a", 1)).isFalse();
        assertThat(shares.tryAdd("b", 1)).isTrue();
        assertThat(shares.tryAdd("b", 1)).isFalse();
        shares.release("a", 2);
        assertThat(shares.tryAdd("b", 1)).isTrue();
    }

    private static String keyAfterRestart(String body, String meaning) {
        return new RequestKeys().bind(List.of("ci", "key"), body.getBytes(StandardCharsets.UTF_8), () -> meaning);
    }

    @Test
    void afterARestartOnlyTheSameCommandCountsAsARepetition() {
        assertThat(keyAfterRestart("upload 1", "build 1"))
                .isEqualTo(keyAfterRestart("upload 2", "build 1"))
                .isNotEqualTo(keyAfterRestart("upload 1", "build 2"));
    }
}
