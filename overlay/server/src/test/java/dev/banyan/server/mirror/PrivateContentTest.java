package dev.banyan.server.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.RootAccess;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import dev.banyan.server.CommandProcess;
import dev.banyan.server.admin.image.TestArchive;
import dev.banyan.server.cli.identity.TokenCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends requests to the mirrors as other users, which needs root, setpriv and curl. */
@Tag("long")
class PrivateContentTest {
    private static final int ROOT = 0;
    private static final int LISTED = 65_533;
    private static final int NOBODY = 65_534;
    private static final byte[] LAYER = TestArchive.json("secret");
    private static final int PUSHED = FreePorts.next();
    private static final int REGISTRY = FreePorts.next();
    private static final int OPEN_FILES = FreePorts.next();
    private static final int PRIVATE_FILES = FreePorts.next();

    @TempDir
    static Path root;

    private static TokenCluster nodes;
    private static WebServer open;
    private static WebServer certified;

    @BeforeAll
    static void start() throws IOException {
        assumeTrue(RootAccess.isRoot()
                && Files.isExecutable(Path.of("/usr/bin/setpriv"))
                && Files.isExecutable(Path.of("/usr/bin/curl")));
        open = new WebServer().file("/file", TestArchive.json("public"), "\"1\"");
        certified = new WebServer().file("/file", LAYER, "\"1\"").file("/v2/app/tags/list", LAYER, "\"1\"");
        open.answer("/moved", exchange -> {
            exchange.getResponseHeaders().set("Location", certified.uri("/file").toString());
            exchange.sendResponseHeaders(302, -1);
        });
        Path certificates = root.resolve("certificates");
        Files.createFile(
                Files.createDirectories(certificates.resolve(certified.uri("").getAuthority()))
                        .resolve("node.cert"));
        nodes = new TokenCluster(root).init();
        nodes.stop("issuer");
        nodes.start(
                "issuer",
                "banyan.origin.certificates-directory=\"" + certificates + "\"",
                "banyan.mirror.port=" + PUSHED,
                "banyan.mirror.users=[" + LISTED + "]",
                "banyan.mirror.pushed-names=[\"registry.invalid/team\"]",
                "banyan.mirror.ports={\"%d\"=\"%s\"}".formatted(REGISTRY, certified.uri("")),
                "banyan.mirror.http={\"%d\"=\"%s\", \"%d\"=\"%s\"}"
                        .formatted(OPEN_FILES, open.uri(""), PRIVATE_FILES, certified.uri("")));
    }

    @AfterAll
    static void stop() {
        if (nodes != null) {
            nodes.close();
            open.close();
            certified.close();
        }
    }

    /** Returns the body, followed by the status. */
    private static String get(int uid, int port, String path) throws IOException {
        try (CommandProcess curl = CommandProcess.start(new ProcessBuilder(
                "setpriv",
                "--reuid=" + uid,
                "--regid=" + uid,
                "--clear-groups",
                "curl",
                "-qs",
                "--noproxy",
                "*",
                "-m",
                "60",
                "-w",
                "%{http_code}",
                "http://127.0.0.1:" + port + path))) {
            return curl.out();
        }
    }

    private static void assertPrivate(int port, String path) throws IOException {
        assertThat(get(NOBODY, port, path)).contains("banyan.mirror.users").endsWith("403");
        assertThat(get(LISTED, port, path)).endsWith("200");
        assertThat(get(ROOT, port, path)).endsWith("200");
    }

    @Test
    void aPushedImageIsServedOnlyToRootAndListedUsers() throws IOException {
        byte[] archive = TestArchive.oci(List.of("shop:1", "registry.invalid/team/shop:1"), LAYER)
                .tar();
        nodes.at(
                        "issuer",
                        "image",
                        "push",
                        Files.write(root.resolve("shop.tar"), archive).toString())
                .succeeds();

        assertPrivate(PUSHED, "/v2/shop/blobs/sha256:" + Sha256.hex(LAYER));
        assertPrivate(PUSHED, "/v2/shop/manifests/1");
        assertPrivate(PUSHED, "/v2/shop/tags/list");
        assertPrivate(PUSHED, "/v2/team/shop/manifests/1?ns=registry.invalid");
    }

    @Test
    void theNodesClientCertificateServesOnlyRootAndListedUsers() throws IOException {
        assertPrivate(REGISTRY, "/v2/app/tags/list");
        assertPrivate(PRIVATE_FILES, "/file");
        assertPrivate(OPEN_FILES, "/moved");
    }

    @Test
    void everyUserReadsWhatTheOriginServesToAll() throws IOException {
        assertThat(get(NOBODY, OPEN_FILES, "/file")).contains("public").endsWith("200");
    }
}
