package dev.banyan.server.cli.identity;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GrantReplacementTest {
    @TempDir
    Path directory;

    private TokenCluster.Run create(String options) {
        String command =
                "access create ci --names=shop --all-members --can=deploy --set=banyan.remote.port=7443 " + options;
        return new TokenCluster(directory).at("node", command.split(" ", -1));
    }

    @Test
    void aReplacedGrantLosesNoLimitByOmission() {
        TokenCluster.run("init", "--address=127.0.0.1", "--directory=" + directory.resolve("node"))
                .succeeds();
        create("--environments=preview --ttl=1d").succeeds();

        create("--replace --ttl=1d").fails("pass --environments again");
        create("--replace --environments=preview").fails("pass --ttl again");
        create("--replace --environments=* --ttl=none").succeeds();
        create("--replace").succeeds();
    }
}
