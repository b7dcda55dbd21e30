package dev.banyan.dist.platforms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.dist.platforms.Sandbox.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The zip under Wine, beside the Linux nodes "first" and "web". Wine has no symbolic links, does not enforce locks, only approximates ACLs, and has
 * its own cmd.exe.
 */
@Tag("platforms")
class WindowsTest {
    private static final String AT_FIRST = " --node first/node.conf";
    private static final String AT_WINDOWS = " --node win\\node.conf";

    @TempDir
    static Path directory;

    private static Sandbox linux;
    private static Wine windows;

    @BeforeAll
    static void startCluster() throws IOException {
        linux = new Sandbox(directory);
        windows = new Wine(linux);
        String deploys = """
                banyan.labels.role = web
                banyan.deploy.from = [first]
                banyan.receive.hook = [sh, -c, "[ $BANYAN_NAME != shop ] || exec $BANYAN_PATH/bin/start"]
                """;
        linux.startIssuer("banyan.remote.port = 7443\nbanyan.topic.durable = [orders]\n" + deploys);
        linux.run("banyan " + linux.join("web", 7460));
        linux.configure("web", "banyan.admin.port = 7470\n" + deploys);
        linux.start("web", "banyan node --config web/node.conf");
        windows.run("banyan " + linux.join("win", 7560));
        linux.configure("win", "banyan.admin.port = 7570");
        linux.start("win", windows.script("banyan node --config win\\node.conf"));
    }

    @AfterAll
    static void stopCluster() throws IOException {
        linux.close();
    }

    @Test
    void theLauncherPassesArgumentsAndTheExitCode() throws IOException {
        Result result = windows.attempt("banyan version \"a & (b) !c! ^ *\"");

        assertThat(result.text()).contains("'a & (b) !c! ^ *'").hasLineCount(1);
        assertThat(result.exitCode()).isEqualTo(2);
    }

    @Test
    void theUsersOptionsReplaceTheCollectorAndTheHeap() throws IOException {
        assertThat(windows.run(
                        "set BANYAN_JAVA_OPTS=-XX:+UseG1GC -Xmx20m \"-Dnote=a & b\" -XshowSettings:properties",
                        "banyan node --help"))
                .contains("note = a & b", "Usage: banyan node");
    }

    @Test
    void theLauncherTakesJavaFromThePath() throws IOException {
        assertThat(windows.run("set \"PATH=%JAVA_HOME%\\bin;%PATH%\"", "set JAVA_HOME=", "banyan version"))
                .contains("Windows")
                .hasLineCount(1);
    }

    @Test
    void theLauncherNamesAMissingOrOldJava() throws IOException {
        linux.run("mkdir -p old/bin; touch old/bin/java.exe; echo 'JAVA_VERSION=\"1.8.0_402\"' >old/release");

        assertFails(windows.attempt("set JAVA_HOME=", "banyan version"), "no Java found", "install Java 25");
        assertFails(
                windows.attempt("set JAVA_HOME=C:\\none", "banyan version"),
                "\"C:\\none\", which has no bin\\java.exe");
        assertFails(windows.attempt("set JAVA_HOME=old", "banyan version"), "Java 1.8.0_402", "is too old");
    }

    @Test
    void receivesTwoVersionsOfAFile() {
        for (int version = 1; version <= 2; version++) {
            linux.run("head -c 3M /dev/urandom >next; mv next report.bin; banyan send report.bin --to win --wait 1"
                    + AT_FIRST);

            assertThat(directory.resolve("win/received/report.bin"))
                    .hasSameBinaryContentAs(directory.resolve("report.bin"));
        }
    }

    @Test
    void downloads() throws IOException {
        linux.run(
                "mkdir origin; head -c 3M /dev/urandom >origin/model.bin; python3 -u -m http.server -b 127.0.0.1 -d origin 8080 >origin.log 2>&1 &");
        await().until(() -> linux.attempt("grep Serving origin.log").exitCode() == 0);

        assertThat(windows.run("banyan get http://127.0.0.1:8080/model.bin --json" + AT_WINDOWS))
                .contains("ORIGIN");

        assertThat(directory.resolve("model.bin")).hasSameBinaryContentAs(directory.resolve("origin/model.bin"));
    }

    @Test
    void publishesAndSubscribes() throws IOException {
        windows.run("banyan publish orders \"from Windows\" --ack stored" + AT_WINDOWS);
        linux.run("banyan publish orders 'from Linux' --ack stored" + AT_FIRST);

        String subscribe = "banyan subscribe orders --from earliest --count 2";
        assertThat(windows.run(subscribe + AT_WINDOWS)).contains("from Windows", "from Linux");
        assertThat(linux.run(subscribe + AT_FIRST)).contains("from Windows", "from Linux");
    }

    @Test
    void argumentsAndRedirectedOutputKeepCharactersOutsideTheCodePage() throws IOException {
        linux.run("WORD='Łódź 日本'; export WORD; " + windows.script("banyan state put city \"%WORD%\"" + AT_WINDOWS));

        await().until(() -> linux.run("banyan state get city" + AT_FIRST).contains("Łódź 日本"));
        assertThat(windows.run("banyan state get city" + AT_WINDOWS)).contains("Łódź 日本");
    }

    @Test
    void sharesState() throws IOException {
        linux.run("banyan state put system Linux" + AT_FIRST);
        windows.run("banyan state put system Windows" + AT_WINDOWS);

        await().until(() -> linux.run("banyan state get system" + AT_FIRST).contains("Windows"));
        await().until(() -> windows.run("banyan state get system" + AT_WINDOWS).contains("Linux"));
    }

    @Test
    void refusesANameThatWindowsCannotStore() {
        assertFails(
                linux.attempt("echo text >'what?.html'; banyan send 'what?.html' --to win" + AT_FIRST),
                "what?.html",
                "Windows");
        assertThat(linux.run("find win -name 'what*'")).isEmpty();
    }

    @Test
    void refusesADirectory() {
        assertFails(
                linux.attempt("mkdir site; echo text >site/index.html; banyan send site --to win" + AT_FIRST),
                "a Windows member cannot receive directories");
        assertThat(directory.resolve("win/received/site")).doesNotExist();
    }

    @Test
    void deploysToLinuxThroughTheRemotePort() throws IOException {
        Path shop = Files.createDirectories(directory.resolve("my shop/bin")).getParent();
        Files.writeString(
                shop.resolve("bin/start"), "#!/bin/sh\necho \"$0\" >>'" + directory.resolve("started") + "'\n");
        Files.writeString(shop.resolve("index.html"), "text");
        String token = linux.run(
                "banyan access create ci --names shop --where role=web --can deploy -q" + AT_FIRST + " 2>/dev/null");

        windows.run(
                "set BANYAN_TOKEN=" + token,
                "banyan deploy \"my shop\\\" --name shop --executable \"bin/*\" --min-healthy 1s");

        assertThat(directory.resolve("started")).content().contains("/first/", "/web/");
        assertThat(linux.run("cd web/received/shop; stat -c '%a %n' . bin bin/start index.html")
                        .lines())
                .containsExactly("755 .", "755 bin", "755 bin/start", "644 index.html");
    }

    private static void assertFails(Result result, String... reason) {
        assertThat(result.text()).contains(reason).doesNotContain("Exception");
        assertThat(result.exitCode()).isEqualTo(1);
    }
}
