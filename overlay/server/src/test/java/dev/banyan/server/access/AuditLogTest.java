package dev.banyan.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.access.AuditLog.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditLogTest {
    @TempDir
    Path state;

    private static AuditEntry entry(long millis, String address, String name) {
        return new AuditEntry(millis, "ci", "ci", "", address, "deploy", name, "", AuditEntry.OK, "");
    }

    private Path file(String name) {
        return state.resolve("access/audit").resolve(name);
    }

    @Test
    void refusalsRotateWithinTheirLimitAndDisplaceNoAction() throws IOException {
        AuditLog log = new AuditLog(AccessDirectory.in(state), 1000);
        log.append(Part.ACTIONS, entry(0, "", "kept"));

        for (int i = 1; i <= 20; i++) {
            log.append(Part.REFUSALS, entry(i, "", "name-" + i));
        }

        assertThat(log.entries())
                .extracting(AuditEntry::name)
                .startsWith("kept")
                .endsWith("name-20")
                .doesNotContain("name-1");
        assertThat(Files.size(file("refusals.jsonl"))).isLessThanOrEqualTo(1000);
        assertThat(Files.size(file("refusals.1.jsonl"))).isLessThanOrEqualTo(1000);
    }

    @Test
    void aFloodFromOneAddressIsCountedAndHidesNoOther() throws IOException {
        AuditLog log = new AuditLog(AccessDirectory.in(state));

        for (int i = 0; i < AuditLog.ANONYMOUS_PER_ADDRESS_AND_MINUTE_MAX + 500; i++) {
            log.append(Part.ANONYMOUS, entry(i, "192.0.2.1", "flood"));
        }
        log.append(Part.ANONYMOUS, entry(1000, "192.0.2.2", "other"));
        log.append(Part.ANONYMOUS, entry(60_000, "192.0.2.1", "later"));

        assertThat(log.entries())
                .hasSize(AuditLog.ANONYMOUS_PER_ADDRESS_AND_MINUTE_MAX + 3)
                .anyMatch(entry -> entry.name().equals("other"))
                .anyMatch(entry -> entry.detail().startsWith("500 earlier requests"));
    }

    @Test
    void aClientCannotAddLinesOrTerminalCodes() throws IOException {
        AuditLog log = new AuditLog(AccessDirectory.in(state));

        log.append(Part.ACTIONS, entry(0, "", "a\"}\n{\u001b[2J\u2028" + "x".repeat(10_000)));

        assertThat(Files.readAllLines(file("actions.jsonl"))).hasSize(1);
        assertThat(log.entries().get(0).name()).startsWith("a\"}?{?[2J?x").hasSize(256);
    }

    @Test
    void aLineThatWasCutOffDoesNotDamageTheNext() throws IOException {
        AuditLog log = new AuditLog(AccessDirectory.in(state));
        log.append(Part.ACTIONS, entry(0, "", "first"));
        Files.writeString(file("actions.jsonl"), "{\"format\":1,\"ti", StandardOpenOption.APPEND);

        log.append(Part.ACTIONS, entry(1, "", "second"));

        assertThat(log.entries()).extracting(AuditEntry::name).containsExactly("first", "second");
    }
}
