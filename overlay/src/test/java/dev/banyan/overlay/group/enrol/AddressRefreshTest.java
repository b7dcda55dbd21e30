package dev.banyan.overlay.group.enrol;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AddressRefreshTest {
    private static final String LOST = "198.51.100.7";
    private static final String FOUND = "198.51.100.8";

    private IdentityDirectory identity;

    @BeforeEach
    void enrol(@TempDir Path state) throws IOException {
        identity = IdentityDirectory.in(state);
        identity.storeAddress(new IdentityDirectory.Address(LOST, true));
        Files.writeString(
                identity.path().resolve("enrolment.conf"),
                "format=1, name=a, cluster=c, role=core, seed-nodes=[], edge-seeds=[\"seed:7360\"]");
    }

    private static Config at(String host) {
        return ConfigFactory.parseString("""
                banyan.link { host = "%1$s", advertised-host = "%1$s" }
                banyan.control { host = "%1$s", advertised-host = "%1$s", port = 7350, advertised-port = 0 }
                banyan { seed-nodes = ["%1$s:7350", "other:7350"], edge-seeds = ["seed:7360"] }
                """.formatted(host));
    }

    private Config started(Config config) throws IOException {
        return AddressRefresh.apply(config, identity, peers -> Optional.of(FOUND));
    }

    @Test
    void aLostAddressIsReplacedInBothChannelsAndAmongTheSeeds() throws IOException {
        assertThat(started(at(LOST))).isEqualTo(at(FOUND));
    }

    @Test
    void anEditedOrChosenAddressStays() throws IOException {
        assertThat(started(at("198.51.100.9"))).isEqualTo(at("198.51.100.9"));
        identity.storeAddress(new IdentityDirectory.Address(LOST, false));
        assertThat(started(at(LOST))).isEqualTo(at(LOST));
    }

    @Test
    void anAddressThatTheMachineStillHasStays() throws IOException {
        identity.storeAddress(new IdentityDirectory.Address("127.0.0.1", true));
        assertThat(started(at("127.0.0.1"))).isEqualTo(at("127.0.0.1"));
    }

    @Test
    void aMachineWithoutARouteDoesNotFallBackToLoopback() throws IOException {
        assertThat(AddressRefresh.apply(at(LOST), identity, peers -> Optional.empty()))
                .isEqualTo(at(LOST));
    }

    @Test
    void theNewAddressOfTheIssuerBecomesASeedUnlessTheSeedsWereEdited() throws IOException {
        identity.remember(new IssuerLocation(List.of("moved:7360"), "0".repeat(64)));
        Config edited =
                ConfigFactory.parseString("banyan.edge-seeds=[\"own:7360\"]").withFallback(at(FOUND));

        assertThat(started(at(FOUND)).getStringList("banyan.edge-seeds")).containsExactly("moved:7360", "seed:7360");
        assertThat(started(edited)).isEqualTo(edited);
    }
}
