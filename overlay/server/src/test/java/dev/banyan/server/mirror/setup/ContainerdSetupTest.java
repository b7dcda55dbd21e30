package dev.banyan.server.mirror.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.files.fetch.origin.TlsFiles;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.config.Registry;
import dev.banyan.tree.config.Section;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContainerdSetupTest {
    private static final Registry REGISTRY = Registry.parse("r.test:5000");
    private static final String MIRROR = "http://127.0.0.1:5050";
    private static final String OWN = "r.test_5000_/hosts.toml";
    private static final String COMPANY = """
            # ours
            skip_verify = true
            client = [
              ["me.cert", "me.key"],
            ]
            [header]
              authorization = "Basic eDp5"
            [host."https://cache.test"]
              ca = "cache.pem"
              [host."https://cache.test".header]
                x-team = ["a", "b"]
            [host."https://backup.test"]
            """;
    private static final String UNVERSIONED = """
            # Written by 'banyan mirror setup', which replaces this file.
            server = "https://r.test:5000"
            ca = ["/var/lib/banyan/ca.pem"]

            [host."http://127.0.0.1:5000"]
              capabilities = ["pull", "resolve"]
              dial_timeout = "1s"
            """;

    @TempDir
    Path root;

    private final List<String> said = new ArrayList<>();
    private Optional<Path> caFile = Optional.empty();
    private AtomicFile.Opener opener = FileChannel::open;

    private MirrorSettings settings(String registry) {
        return MirrorSettings.from(Section.at(
                ConfigFactory.parseString("m { port = 5050, ports {}, registries = [\"%s\"], hosts-directory = \"%s\" }"
                        .formatted(registry, root)),
                "m"));
    }

    private ContainerdSetup setup() {
        return new ContainerdSetup(root, opener, said::add, said::add);
    }

    private void write() throws IOException {
        setup().write(settings(REGISTRY.name()), caFile);
    }

    private Path put(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.writeString(root.resolve(name), text);
    }

    private Map<Path, String> snapshot() throws IOException {
        Map<Path, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(root)) {
            for (Path path : all.toList()) {
                files.put(
                        path,
                        PosixFilePermissions.toString(Files.getPosixFilePermissions(path))
                                + (Files.isDirectory(path) ? "" : Files.readString(path)));
            }
        }
        return files;
    }

    private List<HostsFile.Route> routes() throws IOException {
        Path folder = new HostsDirectory(root).current(REGISTRY).orElseThrow();
        return HostsFile.parse(folder, Files.readString(folder.resolve("hosts.toml")))
                .routes(REGISTRY);
    }

    private void useCaFile(Path directory) throws Exception {
        X509Bundle ca = new CertificateBuilder()
                .ecp256()
                .subject("CN=CA")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        caFile = Optional.of(
                Files.writeString(directory.resolve("ca.pem"), ca.getCertificatePEM() + ca.getPrivateKeyPEM()));
    }

    private void assertIdempotentAndUndoneTo(Map<Path, String> before) throws IOException {
        Map<Path, String> written = snapshot();
        said.clear();
        write();
        assertThat(snapshot()).isEqualTo(written);
        assertThat(said).noneMatch(line -> line.startsWith("wrote"));
        setup().undo();
        assertThat(snapshot()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"r.test_5000_", "r.test:5000", "_default"})
    void theRoutesInEffectRemainBehindTheMirror(String folder) throws IOException {
        put("_default/hosts.toml", "server = \"https://hidden.test\"");
        Path file = put(folder + "/hosts.toml", COMPANY);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        Map<Path, String> before = snapshot();
        List<HostsFile.Route> routes = routes();

        write();

        assertThat(routes().get(0).url()).isEqualTo(MIRROR);
        assertThat(routes().get(0).settings().at("/header/Authorization").asText())
                .isEqualTo("Basic eDp5");
        assertThat(routes().stream().skip(1)).isEqualTo(routes);
        assertThat(snapshot().values())
                .filteredOn(text -> text.contains("eDp5"))
                .allMatch(text -> text.startsWith("rw-------"));
        assertThat(String.join("\n", said)).contains(file.toString(), "r.test:5000=https://cache.test");
        assertIdempotentAndUndoneTo(before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "\n",
                "# no line break",
                "skip_verify = true",
                "[host]",
                "a = 1\r\n  [host.'b']\r\n",
                "a = '''\n[x]\n'''\n"
            })
    void undoRestoresEveryByte(String text) throws IOException {
        put(OWN, text);
        Map<Path, String> before = snapshot();
        write();
        assertThat(routes().get(0).url()).isEqualTo(MIRROR);
        assertIdempotentAndUndoneTo(before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "server = 'https://cache.test'",
                "capabilities = ['push']",
                "not toml",
                "skip_verify = 'true'",
                "[host.a]\ncapabilities = ['pul']",
                "ca = 'missing.pem'",
                "ca = \"\\u0000\"",
                "host = { a = {} }",
                "[host.'http://localhost:5050']"
            })
    void aFileThatExcludesTheRegistryOrNeedsNoChangeIsKeptAndNamed(String text) throws IOException {
        Path file = put("r.test:5000/hosts.toml", text);
        Map<Path, String> before = snapshot();
        write();
        assertThat(snapshot()).isEqualTo(before);
        assertThat(said).singleElement().asString().contains("kept", file.toString());
    }

    @Test
    void theOnlyPermittedCacheIsMirroredOnceTheNodeUsesIt() throws IOException {
        put(OWN, "server = 'https://cache.test'\n");
        setup().write(settings("r.test:5000=https://cache.test"), caFile);
        assertThat(routes()).extracting(HostsFile.Route::url).containsExactly(MIRROR, "https://cache.test");
    }

    @Test
    void aLinkedFileIsKept() throws IOException {
        Path shared = put("shared/hosts.toml", COMPANY);
        Files.createSymbolicLink(root.resolve("r.test:5000"), shared.getParent());
        write();
        assertThat(shared).hasContent(COMPANY);
        assertThat(said).singleElement().asString().contains("symbolic link");
    }

    @ParameterizedTest
    @ValueSource(strings = {"r.test:5000", "_default"})
    void certificatesFoundByExtensionApplyToContainerdAndTheNode(String folder) throws IOException {
        List<Path> files =
                List.of(put(folder + "/ca.crt", ""), put(folder + "/me.cert", ""), put(folder + "/me.key", ""));
        Map<Path, String> before = snapshot();
        write();
        assertThat(routes().get(1).tls().paths()).isEqualTo(files);
        TlsFiles.Source node = RegistryCertificates.from(settings(REGISTRY.name()));
        assertThat(node.of(HttpUrl.parse("https://r.test:5000/v2/")).paths()).isEqualTo(files);
        assertThat(node.of(HttpUrl.parse("https://r.test/v2/"))).isEqualTo(TlsFiles.NONE);
        assertIdempotentAndUndoneTo(before);
    }

    @Test
    void theNodeUsesOnlyTheCertificatesOfItsOwnRoute() throws IOException {
        Path file = put(OWN, COMPANY);
        assertThat(RegistryCertificates.from(settings("r.test:5000=https://cache.test"))
                        .of(HttpUrl.parse("https://cache.test"))
                        .paths())
                .containsExactly(file.resolveSibling("cache.pem"));
    }

    @Test
    void theNodesCaFileIsCopiedWithoutItsKey(@TempDir Path pod) throws Exception {
        useCaFile(pod);
        Map<Path, String> before = snapshot();
        write();
        Path copy = root.resolve("r.test_5000_/banyan-ca.pem");
        assertThat(routes())
                .hasSize(2)
                .allSatisfy(route -> assertThat(route.tls().paths()).containsExactly(copy));
        assertThat(copy).content().contains("CERTIFICATE").doesNotContain("KEY");
        assertIdempotentAndUndoneTo(before);
    }

    @Test
    void undoKeepsLaterEditsAndTheFilesThatTheyNeed(@TempDir Path pod) throws Exception {
        useCaFile(pod);
        write();
        put(
                OWN,
                Files.readString(root.resolve(OWN)).replace("server =", "skip_verify = true\nserver =")
                        + "[host.'b']\n");
        List<HostsFile.Route> edited = routes();
        write();
        assertThat(routes()).isEqualTo(edited);
        setup().undo();
        assertThat(routes()).isEqualTo(edited.subList(1, 3));
        assertThat(routes().get(1).tls().paths()).singleElement().matches(Files::exists);
    }

    @Test
    void aRegistryThatIsNoLongerConfiguredLosesItsEntry() throws IOException {
        write();
        setup().write(settings("other.test"), caFile);
        assertThat(root.toFile().list()).containsExactly("other.test");
    }

    @Test
    void undoRemovesTheDirectoriesThatWriteCreated() throws IOException {
        Path etc = root;
        root = etc.resolve("containerd/certs.d");
        write();
        setup().undo();
        setup().undo();
        assertThat(etc).isEmptyDirectory();
        assertThat(said).last().asString().startsWith("nothing to undo");
    }

    @Test
    void aFileOfAnEarlierReleaseNoLongerHidesTheOperatorsFile() throws IOException {
        put("r.test:5000/hosts.toml", COMPANY);
        Map<Path, String> before = snapshot();
        put(OWN, UNVERSIONED);
        write();
        assertThat(routes()).extracting(HostsFile.Route::url).startsWith(MIRROR, "https://cache.test");
        assertIdempotentAndUndoneTo(before);
    }

    @Test
    void undoReadsStoredFilesOfEachFormat() throws IOException {
        put("old.test/hosts.toml", UNVERSIONED);
        put(OWN, UNVERSIONED + "[host.'b']\n");
        put("a.test/hosts.toml", """
                # 'banyan mirror setup' (format 1) created this directory; checksum ddcd667444e97158
                server = "https://a.test"

                [host."http://127.0.0.1:5050"] # added by 'banyan mirror setup' (format 1)
                  capabilities = ["pull", "resolve"]
                  dial_timeout = "1s"
                """);
        setup().undo();
        assertThat(root.toFile().list()).containsExactly("r.test_5000_");
        assertThat(routes()).extracting(HostsFile.Route::url).containsExactly("b", "https://r.test:5000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"r.test:5000", "_default"})
    void aCrashAtAnyStepKeepsTheRoutesAndCanBeUndone(String folder, @TempDir Path pod) throws Exception {
        useCaFile(pod);
        put(folder + "/hosts.toml", "[host.'https://cache.test']\n");
        Map<Path, String> before = snapshot();
        AtomicInteger remaining = new AtomicInteger(-1);
        for (int steps = 0; remaining.get() < 0; steps++) {
            remaining.set(steps);
            opener = (path, options, attributes) -> {
                if (remaining.decrementAndGet() < 0) {
                    throw new IllegalStateException("crash");
                }
                return FileChannel.open(path, options, attributes);
            };
            try {
                write();
                setup().undo();
            } catch (IllegalStateException crash) {
                assertThat(routes()).extracting(HostsFile.Route::url).endsWith("https://cache.test", "r.test:5000");
                assertThat(routes().get(0).tls().paths()).allMatch(Files::exists);
            }
            opener = FileChannel::open;
            setup().undo();
            assertThat(snapshot()).isEqualTo(before);
        }
    }

    private void refresh() throws IOException {
        setup().refresh(settings(REGISTRY.name()), caFile);
    }

    @ParameterizedTest
    @ValueSource(strings = {"r.test_5000_", "r.test:5000", "_default"})
    void aRefreshFollowsAddedRenamedAndRemovedCertificates(String folder) throws IOException {
        write();
        Path added = put(folder + "/ca.crt", "");
        refresh();
        assertThat(routes()).hasSize(2).allMatch(route -> route.tls().paths().equals(List.of(added)));
        Path renamed = Files.move(added, added.resolveSibling("new.crt"));
        refresh();
        assertThat(routes()).hasSize(2).allMatch(route -> route.tls().paths().equals(List.of(renamed)));
        Files.delete(renamed);
        refresh();
        assertThat(routes()).hasSize(2).allMatch(route -> route.tls().paths().isEmpty());
        said.clear();
        refresh();
        assertThat(said).isEmpty();
    }

    @Test
    void aRefreshFollowsTheDefaultsButNeverAddsTheMirror() throws IOException {
        Path defaults = put("_default/hosts.toml", COMPANY);
        write();
        Files.delete(defaults);
        refresh();
        assertThat(routes()).extracting(HostsFile.Route::url).containsExactly(MIRROR, "https://r.test:5000");
        Files.writeString(defaults, "server = 'https://cache.test'");
        refresh();
        assertThat(routes()).extracting(HostsFile.Route::url).containsExactly("https://cache.test");
        Files.delete(defaults);
        refresh();
        assertThat(root.toFile().list()).containsExactly("_default");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\n  |\n",
                "\n  |\n\t",
                "\n  |\n\n  # why\n    ",
                "[host.\"http:|  [host.\"http:",
                "\"resolve\"]|\n\"resolve\",\n]",
                "\"1s\"|\"1s\"\n[host.\"" + MIRROR + "\".header]\nx = '['"
            })
    void undoRemovesAllOfAReformattedEntry(String edit) throws IOException {
        Path file = put(OWN, "[host.b]\n");
        write();
        String[] parts = edit.split("\\|", -1);
        put(OWN, Files.readString(file).replace(parts[0], parts[1]));
        setup().undo();
        assertThat(file).hasContent("[host.b]\n");
    }

    @Test
    void theRegistrysHeadersAreRepeatedAndListedForTheMirror() throws IOException {
        put(OWN, "[header]\nx-key = ['a', 'b']\ncookie = 'c'\n[host]\n");
        Map<Path, String> before = snapshot();
        write();

        assertThat(routes().get(0).settings().path("header"))
                .hasToString("{\"x-key\":[\"a\",\"b\"],\"Banyan-Forward\":\"x-key\"}");
        assertIdempotentAndUndoneTo(before);
    }

    @Test
    void aRegistryBehindASocketIsSkipped() throws IOException {
        put(OWN, "dial_addr = 'unix:///run/registry.sock'\n[host]\n");
        Map<Path, String> before = snapshot();

        write();

        assertThat(said).anyMatch(line -> line.contains("dial_addr"));
        assertThat(snapshot()).isEqualTo(before);
    }

    @Test
    void undoReportsAnEntryThatRemains() throws IOException {
        write();
        String text = Files.readString(root.resolve(OWN));
        put(OWN, text + "not toml");
        assertThatThrownBy(setup()::undo).hasMessageContaining("cannot remove the mirror");
        put(OWN, text.replaceAll("#.*", ""));
        setup().undo();
        assertThat(said).anyMatch(line -> line.startsWith("kept a host at 127.0.0.1"));
    }

    @Test
    void unusableFilesAndNamesDoNotAffectOtherRegistries(@TempDir Path etc) throws IOException {
        root = etc.resolve("certs.d");
        put("a.test/hosts.toml", "not toml");
        put("b.test/hosts.toml/file", "");
        put("c.test", "");
        setup().write(
                        settings(String.join("\",\"", "..=r.test", "a.test", "b.test", "c.test", REGISTRY.name())),
                        caFile);
        assertThat(routes().get(0).url()).isEqualTo(MIRROR);
        assertThat(etc.toFile().list()).containsExactly("certs.d");
    }

    @Test
    void theOperatorsDraftIsKept() throws IOException {
        put(OWN + ".new", "draft");
        Map<Path, String> before = snapshot();
        write();
        assertIdempotentAndUndoneTo(before);
    }

    @Test
    void aCopyOfPrivateDefaultsIsPrivate() throws IOException {
        put("_default/hosts.toml", COMPANY);
        Files.setPosixFilePermissions(root.resolve("_default"), PosixFilePermissions.fromString("rwx------"));
        write();
        assertThat(snapshot()).containsEntry(root.resolve("r.test_5000_"), "rwx------");
    }

    @Test
    void aLocalRegistryKeepsContainerdsChoiceOfProtocol(@TempDir Path pod) throws Exception {
        useCaFile(pod);
        setup().write(settings("localhost:5000"), caFile);
        assertThat(root.resolve("localhost_5000_/hosts.toml")).content().doesNotContain("server =");
    }

    @Test
    void skipVerifyIsReportedAndNotExtendedToTheMirror() throws IOException {
        put(OWN, "skip_verify = true\n[host]\n");
        write();
        assertThat(String.join("\n", said)).contains("not shared", "skip_verify", "banyan.origin.ca-file");
        assertThat(routes().get(0).settings().has("skip_verify")).isFalse();
    }

    @Test
    void aRefreshThroughAnotherMountPointKeepsThePaths(@TempDir Path machine) throws IOException {
        root = machine.resolve("host");
        put("r.test:5000/ca.crt", "");
        write();
        root = Files.move(root, machine.resolve("container"));
        Map<Path, String> before = snapshot();
        refresh();
        assertThat(snapshot()).isEqualTo(before);
    }
}
