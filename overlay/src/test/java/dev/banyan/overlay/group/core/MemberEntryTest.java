package dev.banyan.overlay.group.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.tree.protocol.Connectivity;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import org.junit.jupiter.api.Test;

class MemberEntryTest {
    private static final Site SITE = new Site("eu west", false);
    private static final MemberEntry ENTRY =
            new MemberEntry(new NodeId("a", 7, "h:1"), "h:2", 5, Site.NONE, "0.2.0", Connectivity.DIRECT);

    private static MemberEntry decode(String text) {
        return MemberEntry.decode("a", new Value(text.getBytes(UTF_8))).orElseThrow();
    }

    @Test
    void theBuildVersionFollowsTheReleasedFields() {
        assertThat(ENTRY.encode().bytes()).asString(UTF_8).isEqualTo("7 h:1 h:2 5 - 0.2.0");
        assertThat(ENTRY.with(SITE, Connectivity.DIRECT).encode().bytes())
                .asString(UTF_8)
                .isEqualTo("7 h:1 h:2 5 Leu+west 0.2.0");
    }

    @Test
    void anEntryWithoutABuildVersionIsFromTheFirstVersion() {
        assertThat(decode("7 h:1 h:2 5").buildVersion()).isEqualTo("0.1.0");
        assertThat(decode("7 h:1 h:2 5 Leu+west"))
                .isEqualTo(new MemberEntry(ENTRY.id(), "h:2", 5, SITE, "0.1.0", Connectivity.DIRECT));
    }

    @Test
    void anOverlongBuildVersionIsNotShown() {
        assertThat(decode("7 h:1 h:2 5 - " + "1".repeat(65)).buildVersion()).isEqualTo("invalid");
    }

    @Test
    void fieldsOfLaterVersionsAreSkipped() {
        assertThat(decode("7 h:1 h:2 5 - 0.2.0 two more")).isEqualTo(ENTRY);
    }

    @Test
    void theConnectivityFollowsTheFieldsThatEarlierReleasesRead() {
        MemberEntry entry = ENTRY.with(SITE, new Connectivity("2001:db8::7", true));

        assertThat(entry.encode().bytes()).asString(UTF_8).isEqualTo("7 h:1 h:2 5 Leu+west 0.2.0 2001:db8::7 metered");
        assertThat(MemberEntry.decode("a", entry.encode())).contains(entry);
    }
}
