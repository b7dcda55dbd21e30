package dev.banyan.overlay.group.enrol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.FileDamage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdentityDirectoryTest {
    @TempDir
    private Path directory;

    @Test
    void aDamagedDeclarationIsSentAgain() throws IOException {
        IdentityDirectory identity = new IdentityDirectory(directory);
        IssuerLocation issuer = new IssuerLocation(List.of("issuer:7360"), "0".repeat(64));
        identity.remember(issuer, new Declaration("old:7360", List.of()));

        FileDamage.forEach(
                directory.resolve("declared.conf"),
                () -> assertThat(identity.hasDeclared(issuer, new Declaration("new:7360", List.of())))
                        .isFalse());
    }

    @Test
    void theErrorForACertificateOfZerosNamesItAndTheNextStep() throws IOException {
        Path file = Files.write(directory.resolve("certificate.pem"), new byte[600]);

        assertThatThrownBy(new IdentityDirectory(directory)::certificate)
                .hasMessageContainingAll(file.toString(), "restore it");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\0\0\0\0", "format=1, oame=a, cluster=c, role=core, seed-nodes=[], edge-seeds=[]"})
    void theErrorForADamagedFileNamesItAndTheNextStep(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("enrolment.conf"), text);

        assertThatThrownBy(new IdentityDirectory(directory)::enrolmentSettings)
                .hasMessageContainingAll(file + " is damaged", "banyan node reset");
    }
}
