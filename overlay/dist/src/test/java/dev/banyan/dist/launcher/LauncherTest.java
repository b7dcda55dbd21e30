package dev.banyan.dist.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.dist.launcher.Checkout.Result;
import dev.banyan.dist.launcher.Checkout.Running;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "a shell script")
@Tag("long")
class LauncherTest {
    /** Without flock, the launcher neither waits for another build nor removes old ones. */
    private static final String HAS_FLOCK = "dev.banyan.dist.launcher.Checkout#hasFlock";

    private static final String BUILDING = "building Banyan (first use), which takes a minute or two ...\n";

    @TempDir
    Path directory;

    private Checkout checkout;

    @BeforeEach
    void checkOut() throws IOException {
        checkout = new Checkout(directory);
    }

    @AfterEach
    void endAll() throws Exception {
        checkout.close();
    }

    @Test
    void buildsOnFirstUseAndRunsTheBuiltClasses() throws Exception {
        Result result = checkout.run("version", "two words", "*");

        assertThat(result.err()).isEqualTo(BUILDING);
        assertThat(result.exitCode()).isZero();
        assertThat(result.out().lines())
                .containsSubsequence(
                        "-cp",
                        checkout.runs().get(0) + "/lib/*",
                        "dev.banyan.server.Main",
                        "version",
                        "two words",
                        "*",
                        checkout.root.toRealPath().toString());
        assertThat(checkout.has("target/banyan/build.log")).isTrue();
    }

    @Test
    void onlyARemoteClientSendsWithTheOptimizingCompiler() throws Exception {
        assertThat(checkout.run("send", "file").out()).contains("TieredStopAtLevel");

        checkout.set("BANYAN_TOKEN", "token");

        assertThat(checkout.run("send", "file").out()).doesNotContain("TieredStopAtLevel");
    }

    @Test
    void aNodeKeepsTheOptimizingCompilerForMethodsThatThisJdkHas() throws Exception {
        String options = checkout.run("node", "--config", "node.conf").out();

        assertThat(options).doesNotContain("TieredStopAtLevel");
        List<MatchResult> named = Pattern.compile("CompileThresholdScaling,((?:com\\.)?sun[\\w.]+)::(\\w+),")
                .matcher(options)
                .results()
                .toList();
        assertThat(named).isNotEmpty();
        for (MatchResult method : named) {
            assertThat(Class.forName(method.group(1)).getDeclaredMethods())
                    .extracting(Method::getName)
                    .contains(method.group(2));
        }
    }

    @Test
    void keepsSecretsOutOfTheArgumentsOfTheJvm() throws Exception {
        assertThat(checkout.run("join", "banyan1.secret", "--proxy", "http://ana:secret@proxy")
                        .out())
                .doesNotContain("secret");
        assertThat(checkout.run("get", "https://a/b", "-H", "Authorization: secret", "https://a/b?key=secret")
                        .out()
                        .lines())
                .containsSubsequence("get", "https://a/b", "-H", "BANYAN_ARGUMENT_3", "BANYAN_ARGUMENT_4");
    }

    @Test
    void doesNotBuildUnchangedSourcesAgain() throws Exception {
        checkout.run();
        Result second = checkout.run();

        assertThat(second.err()).isEmpty();
        assertThat(checkout.builds()).isEqualTo(1);
    }

    @Test
    @EnabledIf(HAS_FLOCK)
    void buildsChangedSources() throws Exception {
        checkout.run();
        checkout.write("bench/src/main/java/A.java", "class B {}");
        Result second = checkout.run();

        assertThat(second.err()).isEqualTo("building Banyan (sources changed), which takes a minute or two ...\n");
        assertThat(checkout.builds()).isEqualTo(2);
        assertThat(checkout.runs())
                .singleElement()
                .satisfies(run ->
                        assertThat(Files.readString(run.resolve("lib/a.jar"))).isEqualTo("class B {}"));
    }

    @Test
    void buildsWhenANestedModuleChanges() throws Exception {
        checkout.run();
        checkout.write("overlay/server/src/main/java/Main.java", "class Changed {}");
        checkout.run();
        checkout.write("overlay/server/pom.xml", "<project></project>");
        checkout.run();

        assertThat(checkout.builds()).isEqualTo(3);
    }

    @Test
    void buildsWhenASourceIsRenamed() throws Exception {
        checkout.run();
        checkout.write("overlay/src/main/resources/a.conf", "");
        checkout.run();
        Files.move(
                checkout.root.resolve("overlay/src/main/resources/a.conf"),
                checkout.root.resolve("overlay/src/main/resources/b.conf"));
        checkout.run();

        assertThat(checkout.builds()).isEqualTo(3);
    }

    @Test
    void changedTestsNeedNoBuild() throws Exception {
        checkout.run();
        checkout.write("bench/src/test/java/ATest.java", "class ATest {}");
        checkout.run();

        assertThat(checkout.builds()).isEqualTo(1);
    }

    @Test
    void passesOnTheExitCode() throws Exception {
        assertThat(checkout.run("fail").exitCode()).isEqualTo(7);
    }

    @Test
    void runsFromElsewhereThroughASymbolicLink() throws Exception {
        Path elsewhere = Files.createDirectories(directory.resolve("else where"));
        Path link = Files.createSymbolicLink(elsewhere.resolve("link"), Path.of("../a checkout/banyan"));

        Result result = checkout.start(link, elsewhere, "version").result();

        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).endsWith("version\n" + elsewhere.toRealPath() + "\n");
    }

    @Test
    void takesTheJavaOnThePathWithoutJavaHome() throws Exception {
        checkout.putJavaOnPath();

        assertThat(checkout.run().exitCode()).isZero();
        assertThat(Files.readString(checkout.root.resolve("maven-calls")))
                .isEqualTo("built with " + checkout.jdk + "\n");
    }

    @Test
    void saysThatThereIsNoJava() throws Exception {
        checkout.unset("JAVA_HOME");

        assertFailsWith(
                "banyan: no Java found: JAVA_HOME is not set and no java is on the PATH; install JDK 25 or newer");
    }

    @Test
    void saysThatJavaHomeHoldsNoJava() throws Exception {
        checkout.set("JAVA_HOME", "/nonexistent");

        assertFailsWith("banyan: JAVA_HOME is /nonexistent, which has no bin/java; install JDK 25 or newer");
    }

    @Test
    void saysThatJavaIsTooOld() throws Exception {
        checkout.installJdk("1.8.0_402");
        assertFailsWith("banyan: Java 1.8.0_402 in " + checkout.jdk + " is too old; install JDK 25 or newer");

        checkout.installJdk("24.0.2");
        assertFailsWith("banyan: Java 24.0.2 in " + checkout.jdk + " is too old; install JDK 25 or newer");
    }

    @Test
    void saysThatAJavaWithoutCompilerCannotBuild() throws Exception {
        checkout.removeCompiler();

        assertFailsWith(
                "banyan: Java 25.0.1 in " + checkout.jdk + " has no compiler, and Banyan has to be built; install");
    }

    @Test
    void needsNeitherCompilerNorMavenForWhatIsBuilt() throws Exception {
        checkout.run();
        checkout.removeCompiler();
        checkout.removeMaven();

        assertThat(checkout.run().exitCode()).isZero();
    }

    @Test
    void saysThatThereIsNoMaven() throws Exception {
        checkout.removeMaven();

        assertFailsWith(
                "banyan: no Maven found, and Banyan has to be built: no mvn is on the PATH and MAVEN_HOME has none;"
                        + " install Maven 3.10 or newer");
    }

    @Test
    void saysThatMavenIsTooOld() throws Exception {
        checkout.set("MAVEN_SAYS", "3.9.16");

        assertFailsWith("banyan: Maven 3.9.16 (");
        assertFailsWith("is too old; install Maven 3.10 or newer");
    }

    @Test
    void acceptsEveryNewerMaven() throws Exception {
        for (String version : List.of("3.10.0", "3.11.1", "4.0.0-rc-4")) {
            checkout.set("MAVEN_SAYS", version);
            checkout.write("pom.xml", version);
            assertThat(checkout.run()).as(version).returns(0, Result::exitCode);
        }
    }

    @Test
    void showsTheErrorsOfAFailedBuildAndTriesAgainNextTime() throws Exception {
        checkout.write("maven-fails", "");
        Result failed = checkout.run();

        assertThat(failed.exitCode()).isEqualTo(1);
        assertThat(failed.err())
                .isEqualTo(BUILDING + "[ERROR] A.java: nonsense\nbanyan: the build failed; all of Maven's output is in "
                        + checkout.root.toRealPath() + "/target/banyan/build.log\n");
        assertThat(failed.out()).isEmpty();

        checkout.remove("maven-fails");
        assertThat(checkout.run().exitCode()).isZero();
    }

    @Test
    void saysThatThereIsNoRoomForABuild() throws Exception {
        checkout.replaceTool(
                "mkdir",
                "case $2 in */run) echo 'mkdir: No space left on device' >&2; exit 1 ;; esac\nexec /bin/mkdir \"$@\"");

        assertFailsWith("banyan: cannot build in " + checkout.root.toRealPath()
                + "/target/banyan: mkdir: No space left on device");
    }

    @Test
    @EnabledIf(HAS_FLOCK)
    void twoAtOnceBuildOnce() throws Exception {
        checkout.write("maven-holds", "");
        Running first = checkout.start("first");
        checkout.awaitFile("maven-calls");
        Running second = checkout.start("second");
        org.awaitility.Awaitility.await()
                .until(() -> Files.readString(second.err()).contains("waiting for another build of Banyan"));
        checkout.remove("maven-holds");

        assertThat(first.result().exitCode()).isZero();
        assertThat(second.result().exitCode()).isZero();
        assertThat(second.result().err()).isEqualTo("waiting for another build of Banyan ...\n");
        assertThat(checkout.builds()).isEqualTo(1);
    }

    @Test
    void aKilledBuilderDoesNotBlockTheNext() throws Exception {
        checkout.write("maven-holds", "");
        Running killed = checkout.start("killed");
        checkout.awaitFile("maven-calls");
        killed.process().destroyForcibly().waitFor();
        checkout.remove("maven-holds");

        assertThat(checkout.run().exitCode()).isZero();
        assertThat(checkout.builds()).isEqualTo(2);
    }

    @Test
    void anInterruptedBuilderTakesItsTracesAway() throws Exception {
        checkout.write("maven-holds", "");
        Running interrupted = checkout.start("interrupted");
        checkout.awaitFile("maven-calls");
        interrupted.process().destroy();

        assertThat(interrupted.result().exitCode()).isEqualTo(143);
        assertThat(checkout.root.resolve("target/banyan"))
                .isDirectoryNotContaining(path -> path.getFileName().toString().startsWith("work."));
        assertThat(checkout.runs()).isEmpty();
    }

    @Test
    @EnabledIf(HAS_FLOCK)
    void aRunningNodeKeepsItsClasses() throws Exception {
        Running node = checkout.start("node");
        checkout.awaitFile("node-runs");
        Path ofNode = checkout.runs().get(0);
        checkout.write("bench/src/main/java/A.java", "class B {}");
        checkout.run();

        assertThat(ofNode.resolve("lib/a.jar")).hasContent("class A {}");
        assertThat(checkout.runs()).hasSize(2);

        checkout.write("node-may-stop", "");
        node.result();
        checkout.write("bench/src/main/java/A.java", "class C {}");
        checkout.run();
        assertThat(checkout.runs()).hasSize(1).doesNotContain(ofNode);
    }

    @Test
    void buildsWithoutFlockToo() throws Exception {
        checkout.removeTool("flock");
        checkout.run();
        checkout.write("bench/src/main/java/A.java", "class B {}");

        assertThat(checkout.run().exitCode()).isZero();
        assertThat(checkout.runs())
                .as("nobody knows whether one runs from the first")
                .hasSize(2);
    }

    @Test
    void sourcesThatChangeDuringTheBuildAreBuiltAgain() throws Exception {
        checkout.write("maven-holds", "");
        Running launcher = checkout.start();
        checkout.awaitFile("maven-calls");
        checkout.write("bench/src/main/java/A.java", "class B {}");
        checkout.remove("maven-holds");

        assertThat(launcher.result().exitCode()).isZero();
        assertThat(checkout.builds()).isEqualTo(2);
        assertThat(checkout.runs().get(0).resolve("lib/a.jar")).hasContent("class B {}");
    }

    @Test
    @EnabledIf(HAS_FLOCK)
    void buildsWhatBanyanIsComparedWithOnlyForTheBenchmarkThatNeedsIt() throws Exception {
        checkout.write("bench/src/peers/java/P.java", "class P {}");
        checkout.run("version");
        checkout.run("bench", "fanout", "--help");
        checkout.run("bench", "node", "--help");
        checkout.run("bench", "fanout", "--contestants", "banyan,tcp-tree");
        assertThat(checkout.builds()).isEqualTo(1);

        Result compared = checkout.run("bench", "fanout", "--contestants=banyan,jgroups");
        assertThat(compared.err()).contains("with JGroups and others").hasLineCount(1);
        checkout.run("bench", "fanout");
        checkout.run("bench", "node", "--json");
        checkout.run("version");
        assertThat(checkout.builds()).as("both builds stay").isEqualTo(2);
        assertThat(checkout.runs()).hasSize(2);
        assertThat(checkout.read("maven-profiles")).isEqualTo("-Ppeers\n");

        checkout.write("bench/src/peers/java/P.java", "class Q {}");
        checkout.run("version");
        assertThat(checkout.builds()).isEqualTo(2);
        checkout.run("bench", "fanout");
        assertThat(checkout.builds()).isEqualTo(3);
        assertThat(checkout.runs()).as("the former build with peers is gone").hasSize(2);
    }

    @Test
    void startsFromTheArchiveOfClassesThatTheBuildMade() throws Exception {
        checkout.write("java-archives", "");

        assertThat(checkout.run().out().lines())
                .filteredOn(line -> line.startsWith("-XX:SharedArchiveFile="))
                .singleElement()
                .satisfies(option -> assertThat(Path.of(option.substring(option.indexOf('=') + 1)))
                        .exists());

        checkout.installJdk("25.0.2");
        assertThat(checkout.run().out()).as("of another JVM").doesNotContain("-XX:SharedArchiveFile=");
    }

    @Test
    void splitsTheOptionsOfTheUserButNotTheirStars() throws Exception {
        checkout.set("BANYAN_JAVA_OPTS", "-Xmx1g -Dx=*");

        assertThat(checkout.run().out().lines()).contains("-Xmx1g", "-Dx=*");
    }

    @Test
    void aCollectorThatTheUserNamesReplacesTheLaunchersOwn() throws Exception {
        assertThat(checkout.run("version").out().lines()).contains("-XX:+UseSerialGC");
        for (String variable : List.of("BANYAN_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")) {
            checkout.set(variable, "-Dx=y -XX:+UseG1GC");
            assertThat(checkout.run("version").out()).as(variable).doesNotContain("UseSerialGC");
            assertThat(checkout.run("simulate").out()).as(variable).doesNotContain("UseParallelGC");
            checkout.unset(variable);
        }
    }

    @Test
    void aLastingCommandStartsProgramsWithoutTheHelperThatAJavaUpdateReplaces() throws Exception {
        assertThat(checkout.run("answer").out()).contains("-Djdk.lang.Process.launchMechanism=FORK");
    }

    @Test
    void aNodeHasTwoMallocArenasUnlessTheUserChooses() throws Exception {
        assertThat(checkout.run("receive").out().lines()).contains("MALLOC_ARENA_MAX=02");
        checkout.set("MALLOC_ARENA_MAX", "8");
        assertThat(checkout.run("receive").out().lines()).contains("MALLOC_ARENA_MAX=8");
    }

    @Test
    void aHeapSizeThatTheUserNamesReplacesTheLaunchersOwn() throws Exception {
        assertThat(checkout.run("simulate").out().lines()).contains("-Xms3g");
        checkout.set("BANYAN_JAVA_OPTS", "-Xmx1g");
        assertThat(checkout.run("simulate").out().lines()).contains("-Xmx1g").doesNotContain("-Xmx6g", "-Xms3g");
    }

    @Test
    void asksForLargePagesOnlyWhereTheSystemHasThem() throws Exception {
        checkout.run();
        checkout.replaceTool("cat", "echo 'always [madvise] never'");
        assertThat(checkout.run("simulate").out().lines()).contains("-XX:+UseTransparentHugePages");
        checkout.replaceTool("cat", "echo 'always madvise [never]'");
        assertThat(checkout.run("simulate").out()).doesNotContain("UseTransparentHugePages");
    }

    @Test
    void warningsOfTheJvmStayOutOfTheResult() throws Exception {
        assertThat(checkout.run().out().lines()).containsSubsequence("-Xlog:disable", "-Xlog:all=warning:stderr");
        checkout.set("BANYAN_JAVA_OPTS", "-Xlog:gc");
        assertThat(checkout.run().out().lines()).contains("-Xlog:gc").doesNotContain("-Xlog:disable");
    }

    @Test
    void textIsUtf8WhereTheLocaleGivesOnlyAscii() throws Exception {
        assertThat(checkout.run().out().lines()).as("nothing tells the charmap").contains("LC_ALL=C.UTF-8");
        checkout.set("LC_ALL", "de_DE.UTF-8");
        checkout.replaceTool("locale", "echo ANSI_X3.4-1968; echo 'locale: Cannot set LC_ALL' >&2");
        assertThat(checkout.run()).as("the system lacks de_DE").satisfies(result -> {
            assertThat(result.out().lines()).contains("LC_ALL=C.UTF-8");
            assertThat(result.err()).isEmpty();
        });
        for (String charmap : List.of("UTF-8", "ISO-8859-1")) {
            checkout.replaceTool("locale", "echo " + charmap);
            assertThat(checkout.run().out().lines()).as(charmap).contains("LC_ALL=de_DE.UTF-8");
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "looks into /proc")
    void streamsThatAreClosedStayOutOfReachOfWhatJavaOpens() throws Exception {
        Checkout.executable(checkout.jdk.resolve("bin/java"), """
                #!/bin/sh
                exec 7>"$CHECKOUT/streams"
                for stream in 0 1 2; do
                    leads=$(readlink "/proc/$$/fd/$stream") || leads=nowhere
                    echo "$leads" >&7
                done
                if read -r line; then echo "read $line" >&7; else echo "read nothing" >&7; fi
                """);
        checkout.write("closed", "exec \"$1\" <&- >&- 2>&-");

        checkout.start(Path.of("/bin/sh"), checkout.root, "closed", "./banyan").result();

        assertThat(checkout.read("streams")).isEqualTo("/dev/null\n/dev/null\n/dev/null\nread nothing\n");
    }

    @Test
    void theBuildToCopyIsThatOfThePresentSources() throws Exception {
        checkout.run();
        checkout.write("bench/src/main/java/A.java", "class B {}");
        checkout.run();

        assertThat(checkout.read("target/banyan/lib/a.jar")).isEqualTo("class B {}");
    }

    @Test
    void saysThatThereIsNothingToRun() throws Exception {
        checkout.remove("pom.xml");

        assertFailsWith("banyan: neither the sources nor a build of them (lib/) are in " + checkout.root.toRealPath());
    }

    @Test
    void aNewerJavaRunsTheSameBuild() throws Exception {
        checkout.run();
        checkout.installJdk("26.0.1");

        assertThat(checkout.run().out()).contains("--sun-misc-unsafe-memory-access=allow");
        assertThat(checkout.builds()).isEqualTo(1);
    }

    private void assertFailsWith(String message) throws IOException {
        Result result = checkout.run();
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains(message).hasLineCount(1).doesNotContain("building");
        assertThat(result.out()).isEmpty();
    }
}
