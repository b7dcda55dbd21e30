package dev.banyan.dist.packages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.group.status.BuildVersion;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.daemon.ServerSettings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The packages that Maven has just made. */
@Tag("packages")
class PackagesTest {
    private static final String VERSION = BuildVersion.get();
    private static final String DEFAULTS = "/usr/share/banyan/defaults/";
    private static final Pattern EXEC_START =
            Pattern.compile("^ExecStart=(\\S+) node --config (\\S+)$", Pattern.MULTILINE);
    private static final Pattern COMMENTED_SETTING = Pattern.compile("(?m)^  # (?=[a-z-]+ [{=])");

    @TempDir
    Path directory;

    @Test
    void theArchiveHoldsTheLauncherAndWhatItRuns() throws IOException {
        PackageContent archive = PackageContent.of(PackageContent.archive());
        String top = "banyan-" + VERSION;

        assertThat(archive.get(top + "/banyan").permissions()).isEqualTo("755");
        assertThat(archive.get(top + "/build").text()).matches("[0-9a-f]{16}\n");
        assertThat(archive.items())
                .containsKeys(
                        top + "/LICENSE",
                        top + "/README.md",
                        top + "/overlay/docs/guides/install.md",
                        top + "/conf/node-1.conf",
                        top + "/conf/node.conf.template",
                        top + "/lib/banyan-bench-" + VERSION + ".jar",
                        top + "/lib/banyan-server-" + VERSION + ".jar",
                        top + "/lib/banyan-sim-" + VERSION + ".jar",
                        top + "/lib/banyan-overlay-" + VERSION + ".jar")
                .doesNotContainKey(top + "/pom.xml");
        assertThat(archive.items().keySet()).noneMatch(name -> name.contains("junit") || name.endsWith("-tests.jar"));
    }

    @Test
    void theZipHoldsBothLaunchersWithTheirLineEnds() throws IOException {
        try (FileSystem zip =
                FileSystems.newFileSystem(PackageContent.DIRECTORY.resolve("banyan-" + VERSION + ".zip"))) {
            Path top = zip.getPath("banyan-" + VERSION);

            assertThat(Files.readString(top.resolve("banyan.cmd")))
                    .contains("\r\n")
                    .doesNotContainPattern("[^\r]\n");
            assertThat(Files.readString(top.resolve("banyan"))).doesNotContain("\r");
            assertThat(top.resolve("lib/banyan-server-" + VERSION + ".jar")).exists();
        }
    }

    @Test
    void theDebianPackagePutsFilesWhereDebianWantsThem() throws IOException {
        PackageContent data = PackageContent.of(PackageContent.debian(), "data");

        assertThat(data.get("/usr/share/banyan/banyan").permissions()).isEqualTo("755");
        assertThat(data.get("/usr/share/banyan/after-install").permissions()).isEqualTo("755");
        assertThat(data.get("/usr/bin/banyan").link()).isEqualTo("../share/banyan/banyan");
        assertThat(data.get("/usr/share/banyan/conf").link()).isEqualTo("/etc/banyan");
        assertThat(data.get("/usr/share/banyan/classes").link()).isEqualTo("/var/cache/banyan");
        assertThat(data.items())
                .containsKeys(
                        "/usr/share/banyan/build",
                        "/usr/share/banyan/lib/banyan-bench-" + VERSION + ".jar",
                        "/usr/share/bash-completion/completions/banyan",
                        "/usr/share/doc/banyan/changelog.gz",
                        "/usr/share/doc/banyan/copyright",
                        "/var/cache/banyan")
                .allSatisfy((path, item) -> assertThat(item.owner()).as(path).isEqualTo("root"));
    }

    @Test
    void whatOperatorsEditSurvivesUpgrades() throws IOException {
        PackageContent control = PackageContent.of(PackageContent.debian(), "control");

        assertThat(PackageContent.of(PackageContent.debian(), "data").items().keySet())
                .as("dpkg neither replaces the configuration nor asks about it")
                .noneMatch(path -> path.startsWith("/etc/banyan/"))
                .contains(
                        "/etc/banyan",
                        DEFAULTS + "lan.conf",
                        DEFAULTS + "metered.conf",
                        DEFAULTS + "node.conf",
                        DEFAULTS + "wan.conf");
        for (String script : List.of("postinst", "prerm", "postrm")) {
            assertThat(control.get("/" + script).permissions()).as(script).isEqualTo("755");
        }
        assertThat(control.get("/control").text())
                .contains(
                        "\nVersion: " + BuildVersion.debianVersion(),
                        "\nArchitecture: all\n",
                        "| java25-runtime-headless");
    }

    @Test
    void theServiceRunsWhatIsInstalled() throws IOException {
        PackageContent data = PackageContent.of(PackageContent.debian(), "data");

        MatchResult start = EXEC_START
                .matcher(data.get("/usr/lib/systemd/system/banyan.service").text())
                .results()
                .findFirst()
                .orElseThrow();
        assertThat(data.items()).containsKeys(start.group(1), start.group(2).replace("/etc/banyan/", DEFAULTS));
    }

    @Test
    void aNameIsAllThatTheInstalledNodeLacks() throws IOException {
        String installed = installedConfiguration();

        ServerSettings.validate(load(installed + "banyan.name = berlin\n"));
    }

    @Test
    void theCommentedSettingsAreRight() throws IOException {
        String all = COMMENTED_SETTING.matcher(installedConfiguration()).replaceAll("  ");

        OverlaySettings settings = load(all);

        assertThat(settings.config().getString("banyan.control.advertised-host"))
                .isEqualTo("10.0.0.9");
        assertThat(settings.config().getInt("banyan.control.port")).isEqualTo(7350);
        assertThat(settings.config().getStringList("banyan.seed-nodes")).hasSize(2);
        assertThat(settings.config().getString("banyan.security.key")).isEqualTo("/etc/banyan/node.key");
    }

    private static String installedConfiguration() throws IOException {
        return PackageContent.of(PackageContent.debian(), "data")
                .get(DEFAULTS + "node.conf")
                .text();
    }

    private OverlaySettings load(String configuration) throws IOException {
        return NodeConfig.load(
                Files.writeString(directory.resolve("node.conf"), configuration),
                List.of(
                        "banyan.state-directory=" + directory.resolve("state"),
                        "banyan.bulk.receive-directory=" + directory.resolve("received")));
    }

    @Test
    void theManualPageTellsOfEachCommandAndWhichNodeItAsks() throws IOException {
        byte[] compressed = PackageContent.of(PackageContent.debian(), "data")
                .get("/usr/share/man/man1/banyan.1.gz")
                .content();
        String page = new String(
                new GZIPInputStream(new ByteArrayInputStream(compressed)).readAllBytes(), StandardCharsets.UTF_8);

        assertThat(page)
                .startsWith(".TH BANYAN 1 \"\" \"banyan " + VERSION + "\"")
                .contains("\nbanyan \\- distribute ")
                .contains("\n.SS banyan send\n", "\n.SS banyan transfer cancel\n", "\\fB\\-\\-wait COUNT\\fR")
                .contains("(default: /etc/banyan/node.conf)");
    }
}
