package dev.banyan.dist.launcher;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.dist.launcher.Checkout.Result;
import dev.banyan.overlay.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The launcher beside jars that are built already, on a machine with neither compiler nor Maven. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "a shell script")
class PackageLauncherTest {
    private static final String PREPARING =
            "preparing Banyan for Java 25.0.1 (first use), which can take a minute ...\n";

    @TempDir
    Path directory;

    private Checkout checkout;
    private Path installed;

    @BeforeEach
    void install() throws IOException {
        checkout = new Checkout(directory);
        checkout.removeCompiler();
        checkout.removeMaven();
        installed = Files.createDirectories(directory.resolve("a package"));
        Files.copy(checkout.root.resolve("banyan"), installed.resolve("banyan"), COPY_ATTRIBUTES);
        Files.createDirectory(installed.resolve("lib"));
        Files.writeString(installed.resolve("lib/a.jar"), "class A {}");
    }

    @AfterEach
    void endAll() throws Exception {
        checkout.close();
    }

    private Result run(String... arguments) throws IOException {
        return checkout.start(installed.resolve("banyan"), installed, arguments).result();
    }

    @Test
    void runsWithoutSourcesCompilerAndMaven() throws IOException {
        Result result = run("version");

        assertThat(result.err()).isEmpty();
        assertThat(result.out().lines()).containsSubsequence("-cp", installed.toRealPath() + "/lib/*", "version");
        assertThat(run("bench", "fanout").err())
                .hasLineCount(1)
                .contains("without JGroups and others", "--contestants banyan,tcp-tree");
    }

    @Test
    void makesTheArchiveOfClassesOnceForEachJava() throws IOException {
        nameTheBuild("one");
        checkout.write("java-archives", "");

        Result first = run("version");
        assertThat(first.err()).isEqualTo(PREPARING);
        assertThat(first.out().lines()).contains("-XX:SharedArchiveFile=" + onlyArchive());
        assertThat(run("version")).satisfies(second -> {
            assertThat(second.err()).isEmpty();
            assertThat(second.out()).isEqualTo(first.out());
        });

        checkout.installJdk("25.0.2");
        assertThat(run("version").err()).isEqualTo(PREPARING.replace("25.0.1", "25.0.2"));
    }

    @Test
    void makesTheArchiveAnewForAnotherBuild() throws IOException {
        nameTheBuild("one");
        checkout.write("java-archives", "");
        run("version");
        nameTheBuild("two");

        assertThat(run("version").out()).contains("/classes/two-25.0.1");
    }

    @Test
    void theArchiveIsCreatedWithTheAccessOptionsOfTheCommandsThatUseIt() throws IOException {
        nameTheBuild("one");
        Checkout.executable(checkout.jdk.resolve("bin/java"), """
                #!/bin/sh
                for argument; do
                    case $argument in -XX:DumpLoadedClassList=*) echo java/lang/Object >"${argument#*=}" ;; esac
                done
                echo "$*" >>"$CHECKOUT/java-calls"
                """);

        run("version");

        assertThat(checkout.read("java-calls").lines())
                .as("the warm-up, the dump and the command")
                .hasSize(3)
                .allSatisfy(call -> assertThat(call)
                        .contains("--sun-misc-unsafe-memory-access=allow", "--enable-native-access=ALL-UNNAMED"));
    }

    @Test
    void aMovedPackageGetsAnArchiveOfItsOwn() throws IOException {
        nameTheBuild("one");
        checkout.write("java-archives", "");
        run("version");

        installed = Files.move(installed, directory.resolve("elsewhere"));

        assertThat(run("version").err()).isEqualTo(PREPARING);
        assertThat(run("version").err()).isEmpty();
    }

    @Test
    void anInterruptedFirstUseRemovesOnlyItsOwnFiles() throws IOException {
        nameTheBuild("one");
        Path users = Files.writeString(installed.resolve("version.new"), "mine");
        Checkout.executable(installed.resolve("runtime/bin/java"), """
                #!/bin/sh
                for argument; do
                    case $argument in -XX:DumpLoadedClassList=*) : >"${argument#*=}" ;; esac
                done
                kill $PPID
                exec sleep 60
                """);
        Files.writeString(installed.resolve("runtime/release"), "JAVA_VERSION=\"25.0.3\"\n");

        assertThat(run("version").exitCode()).isEqualTo(143);

        assertThat(users).hasContent("mine");
        assertThat(installed.resolve("classes")).isEmptyDirectory();
    }

    @Test
    void startsWithoutAnArchiveWhereNoneCanBeMadeAndTriesOnceADay() throws IOException {
        nameTheBuild("one");

        assertThat(run("version")).satisfies(first -> {
            assertThat(first.exitCode()).isZero();
            assertThat(first.err()).isEqualTo(PREPARING);
            assertThat(first.out()).doesNotContain("-XX:SharedArchiveFile=");
        });
        assertThat(run("version").err()).isEmpty();

        Files.setLastModifiedTime(onlyArchive(), FileTime.from(Instant.now().minus(Duration.ofDays(2))));
        assertThat(run("version").err()).isEqualTo(PREPARING);
    }

    @Test
    void prefersTheJavaThatThePackageBrings() throws IOException {
        Checkout.executable(installed.resolve("runtime/bin/java"), "#!/bin/sh\necho its own\n");
        Files.writeString(installed.resolve("runtime/release"), "JAVA_VERSION=\"25.0.3\"\n");

        assertThat(run("version").out()).isEqualTo("its own\n");
    }

    @Test
    void commandsAskTheNodeThatThePackageConfigures() throws IOException {
        assertThat(run("status").out()).doesNotContain("-Dbanyan.node=");
        Path node = Files.writeString(directory.resolve("node.conf"), "");
        Files.createSymbolicLink(
                Files.createDirectory(installed.resolve("conf")).resolve("node.conf"), node);

        assertThat(run("status").out().lines()).contains("-Dbanyan.node=" + node.toRealPath());
    }

    @Test
    void saysWhichJavaToInstall() throws IOException {
        checkout.installJdk("21.0.2");

        assertThat(run("version").err())
                .contains("is too old; install Java 25 or newer", "openjdk-25-jre-headless")
                .hasLineCount(1);
    }

    @Test
    void takesTheNewestInstalledJavaOnlyIfTheDefaultIsMissingOrTooOld() throws IOException {
        checkout.installSystemJava("java-1.8.0", "1.8.0_402");
        checkout.installSystemJava("java-26", "26.0.2");
        checkout.installSystemJava("jre-25", "25.0.9");
        checkout.installJdk("21.0.2");
        assertThat(run("version").err()).as("JAVA_HOME is binding").contains("is too old");

        checkout.unset("JAVA_HOME");
        assertThat(run("version").out()).isEqualTo("java-26\n");

        checkout.putJavaOnPath();
        assertThat(run("version").out()).isEqualTo("java-26\n");

        checkout.installJdk("25.0.1");
        assertThat(run("version").out()).contains("dev.banyan.server.Main");
    }

    @Test
    void namesTheDefaultJavaIfAllAreTooOld() throws IOException {
        checkout.installSystemJava("java-24", "24.0.2");
        checkout.installJdk("21.0.2");
        checkout.putJavaOnPath();

        assertThat(run("version").err())
                .contains("Java 21.0.2 in", "is too old")
                .hasLineCount(1);
    }

    /** Fails when an option changes in only one of the launchers. */
    @Test
    void theWindowsLauncherHasTheSameOptionsForNodesAndCommands() throws IOException {
        String batch = Files.readString(Repository.ROOT.resolve("banyan.cmd"))
                .replace("%_b_scale%", "-XX:CompileCommand=CompileThresholdScaling");
        List<String> options = (run("receive").out()
                        + run("demo").out()
                        + run("status").out())
                .lines()
                .filter(word -> word.matches("-X.*|-Dio\\..*"))
                .toList();

        assertThat(options).isNotEmpty().isSubsetOf(batch.split("[\\s\"]|(?<=_b_[a-z]{1,9})="));
    }

    private Path onlyArchive() throws IOException {
        try (Stream<Path> files = Files.list(installed.toRealPath().resolve("classes"))) {
            List<Path> all = files.toList();
            assertThat(all).hasSize(1);
            return all.get(0);
        }
    }

    private void nameTheBuild(String name) throws IOException {
        Files.writeString(installed.resolve("build"), name + "\n");
    }
}
