package dev.banyan.overlay.files.release.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.base.platform.FileModes;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.SourceFile;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the scan takes from a Git checkout, and from the surroundings of a node's state. */
class SecretCheckTest {
    private static final String KEY = "-----BEGIN PRIVATE KEY-----\n";
    private static final String TOKEN = "banyan1." + "A".repeat(90);

    @TempDir
    private Path temp;

    private Path checkout;

    @BeforeEach
    void makeCheckout() throws IOException {
        checkout = temp.resolve("shop");
        write(".git/config", "url = https://ci:secret@git.example.com/shop.git");
        write("version", "1");
    }

    private Path write(String path, String content) throws IOException {
        Path file = checkout.resolve(path);
        Files.createDirectories(file.getParent());
        FileModes.set(Files.writeString(file, content), 0644);
        return file;
    }

    /** Writes a Git index of version 2 with one entry. */
    private void track(String path) throws IOException {
        write(".git/index", "DIRC\0\0\0\2\0\0\0\1" + "\0".repeat(61) + (char) path.length() + path + "\0".repeat(20));
    }

    private FileChannel manifest() throws IOException {
        return FileChannel.open(
                Files.createTempFile(temp, "manifest", ""), StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    private List<String> sent(Path directory, String... include) throws IOException {
        try (FileChannel manifest = manifest()) {
            ManifestReader entries = SentDirectory.open(
                            directory, List.of(), List.of(include), List.of(), false, 1, manifest)
                    .entries();
            List<String> paths = new ArrayList<>();
            for (entries.next(); entries.hasNext(); ) {
                paths.add(entries.next().path());
            }
            return paths;
        }
    }

    @Test
    void versionControlMetadataIsSentOnlyIfIncluded() throws IOException {
        write("module/.git", "gitdir: ../.git/modules/module");

        assertThat(sent(checkout)).containsExactly("module", "version");
        assertThat(sent(checkout, "/.git")).containsExactly(".git", ".git/config", "module", "version");
    }

    @ParameterizedTest
    @CsvSource({
        ".gitignore, .env, .env",
        ".gitignore, .env*, api/.env.production",
        ".gitignore, /secrets/, secrets/store.p12",
        "config/.gitignore, /master.key, config/master.key",
        ".git/info/exclude, *.pem, tls.pem"
    })
    void aSecretThatGitIgnoresIsRefusedUntilItIsIncludedOrExcluded(String ignoreFile, String pattern, String secret)
            throws IOException {
        write(secret, KEY);
        track(secret);
        assertThat(sent(checkout)).as("not ignored").contains(secret);
        write(ignoreFile, pattern);

        assertThatThrownBy(() -> sent(checkout)).hasMessageContainingAll(secret + " (ignored by Git)", "--include");
        assertThat(sent(checkout, secret)).contains(secret);
        write(".banyanignore", secret);
        assertThat(sent(checkout)).doesNotContain(secret);
    }

    @Test
    void anIgnoredBuildDirectoryIsSentUnlessAPatternNamesItsSecret() throws IOException {
        write(".gitignore", "dist\n");
        write("dist/.env", "PORT=80");
        track("dist/.env");
        assertThat(sent(checkout.resolve("dist"))).containsExactly(".env");

        write(".gitignore", "dist\n.env\n");
        assertThatThrownBy(() -> sent(checkout.resolve("dist"))).hasMessageContaining(".env (ignored by Git)");
    }

    @Test
    void anUntrackedSecretThatOnlyADirectoryAboveProtectsIsRefused() throws IOException {
        FileModes.set(temp, 0700);
        Path secret = write(".env", "DB_PASSWORD=secret");
        FileModes.set(checkout, 0755);
        track("api/.env");

        assertThatThrownBy(() -> sent(checkout)).hasMessageContainingAll(".env (private here", "--include");
        assertThat(sent(checkout, ".env")).contains(".env");
        FileModes.set(secret, 0600);
        assertThat(sent(checkout)).as("the copy is private too").contains(".env");
    }

    @Test
    void samplesCertificatesAndTheKeysOfDependenciesAreSent() throws IOException {
        write(".gitignore", ".env*\n*.pem\nnode_modules\n");
        write(".env.example", "PASSWORD=");
        write("ca.pem", "-----BEGIN CERTIFICATE-----\n");
        write("node_modules/tls/test.pem", KEY);

        assertThat(sent(checkout)).contains(".env.example", "ca.pem", "node_modules/tls/test.pem");
    }

    @Test
    void aHiddenPrivateKeyAndAJoinTokenAreRefused() throws IOException {
        FileModes.set(write("ca/ca.key", KEY), 0600);
        write("token", TOKEN);

        assertThatThrownBy(() -> sent(checkout))
                .hasMessageContainingAll("ca/ca.key (a private key)", "token (a Banyan token");
    }

    @Test
    void aPrivateFileWithASecretIsRefusedUnderAnyName() throws IOException {
        FileModes.set(write("saved", "banyan-issuer-backup 1 sha256:00\n"), 0600);
        FileModes.set(write("join.sh", "echo " + TOKEN + " | banyan join -\n"), 0600);
        FileModes.set(write("ci.json", "{\"token\":\"" + TOKEN.replace("1.", "-access1.") + "\"}"), 0600);
        FileModes.set(write("deploy_github", KEY), 0600);

        assertThatThrownBy(() -> sent(checkout))
                .hasMessageContainingAll("saved (", "join.sh (", "ci.json (", "deploy_github (a private key)");
    }

    @Test
    void aBackupThatAShellHasWrittenIsRefused() throws IOException {
        write("issuer.backup", "banyan-issuer-backup 1 sha256:00\n");

        assertThatThrownBy(() -> sent(checkout)).hasMessageContaining("issuer.backup (a Banyan token or backup)");
    }

    @ParameterizedTest
    @CsvSource({"banyan-issuer-backup 1, true", "banyan 1, false"})
    void aPipedBackupIsRecognized(String text, boolean isSecret) throws IOException {
        SourceFile content = SourceFile.open(write("piped", text), FileOpener.SYSTEM);
        try {
            assertThat(SecretCheck.isSecret(content)).isEqualTo(isSecret);
        } finally {
            content.close();
        }
    }

    @Test
    void privateFilesThatOnlyMentionSecretsAreSent() throws IOException {
        FileModes.set(write("README", "Run 'echo banyan1.AbC... | banyan join -'. Keys start with " + KEY), 0600);

        assertThat(sent(checkout)).contains("README");
    }

    @Test
    void aWildcardInAnIgnoreFileIsNoConsentToSendSecrets() throws IOException {
        write(".gitignore", ".env");
        write("app/.env", "PASSWORD=secret");
        write("app/.git/config", "");
        write(".banyanignore", "*\n!*/\n!app/**\n");
        assertThatThrownBy(() -> sent(checkout)).hasMessageContaining("app/.env (ignored by Git)");

        write(".banyanignore", "*\n!*/\n!app/**\n!.env\n");
        assertThat(sent(checkout)).containsExactly("app", "app/.env");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock.jvm", "identity/key.pem"})
    void theStateOfANodeIsNeverSent(String marker) throws IOException {
        write("state/" + marker, "");
        Path key = write("state/issuer/ca.key", KEY);
        Path link = Files.createSymbolicLink(temp.resolve("link"), key);

        assertThatThrownBy(() -> sent(checkout, "*")).hasMessageContainingAll("never sent", "--exclude '/state'");
        assertThatThrownBy(() -> sent(checkout.resolve("state"))).hasMessageContaining("never sent");
        assertThatThrownBy(() -> sent(key.getParent(), "*")).hasMessageContaining("never sent");
        assertThatThrownBy(() -> SentFile.open(link, List.of())).hasMessageContaining("never sent");
        assertThatThrownBy(() -> SentDirectory.ofFile(key, List.of(), false, 1, manifest()))
                .hasMessageContaining("never sent");

        assertThat(sent(write("state/received/a", "a").getParent())).containsExactly("a");
        write(".banyanignore", "/state");
        assertThat(sent(checkout)).containsExactly(".banyanignore", "version");
    }

    @Test
    void anEmptyPathIsNotTheWorkingDirectory() {
        assertThatThrownBy(() -> sent(Path.of(""))).hasMessageContaining("is a variable unset?");
    }
}
