package dev.banyan.overlay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.group.status.BuildVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that are used without a build contain copies of the POM's version. {@code -Dbanyan.docs.update=true} rewrites them. */
class VersionCopiesTest {
    /** The lookbehind excludes the two commands of the upgrade guide that name the previous release. */
    private static final Pattern COPY = Pattern.compile("(?m)(?<!cp -p /opt/|--force-confold \\./)"
            + "(image\\.tag=|banyan(?:-chart|-image)?[-_:]|^version: |^appVersion: \"|^ARG VERSION=|banyan-[a-z-]+</artifactId>\\s*<version>)"
            + "\\d+\\.\\d+\\.\\d+(?:-SNAPSHOT|~snapshot)?(?=(-1\\.noarch\\.rpm)?)");

    private static final Path UPGRADE = Manual.DOCS.resolve("guides/upgrade.md");

    @ParameterizedTest
    @ValueSource(strings = {"Containerfile", "banyan.yaml", "chart/Chart.yaml"})
    void theKubernetesFilesHaveTheVersionOfTheBuild(String name) throws IOException {
        Path file = Repository.ROOT.resolve("conf/kubernetes").resolve(name);

        assertThat(Manual.read(file)).containsPattern(COPY);
        verifyCopies(file);
    }

    @Test
    void theManualNamesTheArtifactsOfTheBuild() throws IOException {
        for (Path page : Manual.pages()) {
            if (!page.endsWith("CHANGELOG.md")) {
                verifyCopies(page);
            }
        }
    }

    @Test
    void onlyTheUpgradePageIdentifiesReleasesByCommit() throws IOException {
        Pattern commit = Pattern.compile("9fd39a4|00ab4d5|6bb7422|d13fc4e");

        assertThat(Manual.pages())
                .filteredOn(page -> commit.matcher(Manual.read(page)).find())
                .containsExactly(UPGRADE);
    }

    private static void verifyCopies(Path file) throws IOException {
        GeneratedPage.verifyFile(
                file,
                COPY.matcher(Manual.read(file))
                        .replaceAll(copy -> copy.group(1)
                                + (copy.group(1).equals("banyan_") || copy.group(2) != null
                                        ? BuildVersion.debianVersion()
                                        : BuildVersion.get())));
    }
}
