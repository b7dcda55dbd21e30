package dev.banyan.overlay.node.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.group.seed.core.RememberedNetwork;
import dev.banyan.overlay.group.seed.core.SeedAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContactsFileTest {
    private static final List<String> SEEDS = List.of("core-1:7360", "core-2:7360");
    private static final List<SeedAddress> CONTACTS =
            List.of(SeedAddress.of("a", "10.0.0.7:7360"), SeedAddress.of("b.example.org", "[fd00::7]:7360"));

    private static final String FORMAT_1 = """
            banyan-contacts 1
            seeds core-1:7360 core-2:7360
            a 10.0.0.7:7360
            b.example.org [fd00::7]:7360
            """;

    @TempDir
    private Path directory;

    @Test
    void format1IsWrittenAndRead() throws IOException {
        assertThat(ContactsFile.format(SEEDS, new RememberedNetwork(CONTACTS, "")))
                .isEqualTo(FORMAT_1);
        assertThat(read(FORMAT_1, SEEDS)).isEqualTo(CONTACTS);
        assertThat(read(FORMAT_1.replace("\n", "\r\n"), SEEDS)).isEqualTo(CONTACTS);
    }

    @Test
    void thePublicAddressIsAnOptionalLineThatIsNoContact() {
        RememberedNetwork network = new RememberedNetwork(CONTACTS, "203.0.113.7");
        String text = ContactsFile.format(SEEDS, network);

        assertThat(text.replace("public address 203.0.113.7\n", "")).isEqualTo(FORMAT_1);
        assertThat(ContactsFile.parseLines(text.lines().toList(), SEEDS)).isEqualTo(network);
    }

    @Test
    void contactsAreForgottenOnlyWhenAllSeedsWereReplaced() throws IOException {
        assertThat(read(FORMAT_1, List.of("core-2:7360", "core-3:7360"))).isEqualTo(CONTACTS);
        assertThat(read(FORMAT_1, List.of("staging:7360"))).isEmpty();
    }

    @Test
    void aDamagedOrUnknownFileDoesNotPreventTheStart() throws IOException {
        assertThat(read(FORMAT_1 + "c 10.0.", SEEDS)).isEqualTo(CONTACTS);
        assertThat(read("", SEEDS)).isEmpty();
        assertThat(read(FORMAT_1.replace("contacts 1", "contacts 2"), SEEDS)).isEmpty();
    }

    @Test
    void aPeerCannotAddLinesThroughItsAddress() {
        assertThat(ContactsFile.format(
                        List.of(), new RememberedNetwork(List.of(SeedAddress.of("a", "h:1\nb h:2")), "")))
                .isEqualTo("banyan-contacts 1\nseeds\n");
    }

    private List<SeedAddress> read(String text, List<String> seeds) throws IOException {
        Files.writeString(directory.resolve("contacts"), text);
        try (StateDirectory state = StateDirectory.acquire(directory, "a")) {
            return state.contacts(seeds).contacts();
        }
    }
}
