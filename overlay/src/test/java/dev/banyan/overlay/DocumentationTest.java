package dev.banyan.overlay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The Java examples in the manual compile, and the complete programs run. */
class DocumentationTest {
    private static final Path EMBED = Manual.DOCS.resolve("guides/embed.md");
    private static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern TYPE = Pattern.compile("class (\\w+)");
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final Pattern OPTIONAL =
            Pattern.compile("[/\\\\](micrometer-|opentelemetry-|prometheus-|pekko-http|picocli)");
    private static final String IMPORTS = "import dev.banyan.overlay.*; import java.nio.file.*; import java.time.*;"
            + " import java.util.*; import java.util.concurrent.*; import org.apache.pekko.actor.ActorSystem;";

    @TempDir
    Path directory;

    static Stream<Path> pages() throws IOException {
        // The test kit's own tests compile and run the example of its guide.
        return Manual.pages().stream().filter(page -> !javaIn(page).isEmpty() && !page.endsWith("guides/testing.md"));
    }

    @ParameterizedTest
    @MethodSource("pages")
    @Tag("long")
    void everyPieceOfJavaCompiles(Path page) throws IOException {
        for (String code : javaIn(page)) {
            if (code.contains("import org.apache.pekko.discovery.")) {
                // The build does not depend on Pekko Discovery.
                continue;
            }
            String unit = code.startsWith("import ")
                    ? code
                    : IMPORTS
                            + "class Hello { static Group group; static Overlay node;"
                            + " static io.opentelemetry.api.OpenTelemetry openTelemetry; Object settings(OverlaySettings settings) {"
                            + (code.contains(";") ? code + "return settings;" : "return " + code + ";")
                            + "}}";
            compile(unit);
        }
    }

    @Test
    @Tag("long")
    void theProgramOfTheReadmeIsAChatInTwelveLines() throws IOException, InterruptedException {
        String port = Integer.toString(freePort());
        String program = javaIn(Repository.ROOT.resolve("README.md")).getFirst();
        assertThat(program.lines()).hasSizeLessThanOrEqualTo(12);
        String name = compile(program.replace("7350", port));
        Path aliceOutput = directory.resolve("alice");
        Path bobOutput = directory.resolve("bob");
        Process alice = start(withoutOptionalLibraries(), aliceOutput, name, "alice", port);
        Process bob = start(withoutOptionalLibraries(), bobOutput, name, "bob", "0");
        try {
            // Bob misses what Alice types before he has subscribed.
            await().until(() -> {
                alice.outputWriter().append("hello bob\n").flush();
                return Manual.read(bobOutput).contains("hello bob");
            });
            bob.getOutputStream().close();
            awaitSuccess(bob, bobOutput);
        } finally {
            alice.destroyForcibly();
            bob.destroyForcibly();
        }
    }

    @Test
    @Tag("long")
    void theFirstProgramIsAChatBetweenTwoProcesses() throws IOException, InterruptedException {
        String port = Integer.toString(freePort());
        String name = compile(javaIn(EMBED).get(0).replace("7350", port));
        Path aliceOutput = directory.resolve("alice");
        Path bobOutput = directory.resolve("bob");
        Process alice = start(withoutOptionalLibraries(), aliceOutput, name, "alice", port);
        Process bob = start(withoutOptionalLibraries(), bobOutput, name, "bob", "0");
        try {
            alice.outputWriter().append("hello bob\n").flush();
            bob.outputWriter().append("hello alice\n").flush();
            await().until(() -> Manual.read(bobOutput).contains(": hello bob")
                    && Manual.read(aliceOutput).contains(": hello alice"));

            bob.getOutputStream().close();
            awaitSuccess(bob, bobOutput);
            alice.getOutputStream().close();
            awaitSuccess(alice, aliceOutput);
        } finally {
            alice.destroyForcibly();
            bob.destroyForcibly();
        }
    }

    @Test
    @Tag("long")
    void theSecondProgramSendsAFileAndAValue() throws IOException, InterruptedException {
        Files.writeString(directory.resolve("pom.xml"), "content");

        String output = run(javaIn(EMBED).get(1), withoutOptionalLibraries());

        assertThat(output).contains("1 of 1 verified", "received pom.xml", "berlin runs 1.4");
        assertThat(directory.resolve("received/pom.xml")).hasContent("content");
    }

    @Test
    @Tag("long")
    void theFragmentsOfTheEmbeddingGuideRunOnANode() throws IOException, InterruptedException {
        String fragments = javaIn(EMBED).stream()
                .filter(code -> !code.startsWith("import ") && code.contains(";"))
                .map(code -> "{" + code + "}")
                .collect(Collectors.joining());
        // The exit ends the ActorSystem that a fragment starts.
        String program = IMPORTS + "public class Fragments { public static void main(String[] args) {"
                + " try (Overlay node = Overlay.start(OverlaySettings.load().withName(\"a\"))) {"
                + " Group group = node.join(\"main\", Duration.ofMinutes(1));" + fragments + "} System.exit(0); }}";

        assertThat(fragments).contains("flowSubscriber");
        assertThat(run(program, CLASS_PATH)).doesNotContain("Exception");
    }

    @Test
    @Tag("long")
    void theProgramWithMicrometerReadsAFigure() throws IOException, InterruptedException {
        String program = javaIn(EMBED).stream()
                .filter(code -> code.contains("OverlayMetrics"))
                .findFirst()
                .orElseThrow();
        assertThat(run(program, CLASS_PATH)).contains("attached to the tree: true");
    }

    /** An application that does not use them need not have them. */
    private static String withoutOptionalLibraries() {
        return Stream.of(CLASS_PATH.split(File.pathSeparator))
                .filter(entry -> !OPTIONAL.matcher(entry).find())
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** What the program prints. */
    private String run(String program, String classPath) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        awaitSuccess(start(classPath, output, compile(program)), output);
        return Manual.read(output);
    }

    private Process start(String classPath, Path output, String... classAndArguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath + File.pathSeparator + directory));
        command.addAll(List.of(classAndArguments));
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    private static void awaitSuccess(Process java, Path output) throws InterruptedException {
        try {
            assertThat(java.waitFor(5, TimeUnit.MINUTES))
                    .as(() -> Manual.read(output))
                    .isTrue();
        } finally {
            java.destroyForcibly();
        }
        assertThat(java.exitValue()).as(Manual.read(output)).isZero();
    }

    /** @return name of the class */
    private String compile(String unit) throws IOException {
        Matcher type = TYPE.matcher(unit);
        String name = type.find() ? type.group(1) : "CompactSource";
        Path source = Files.writeString(directory.resolve(name + ".java"), unit);
        int errors = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", CLASS_PATH, source.toString());
        assertThat(errors).as(unit).isZero();
        return name;
    }

    private static List<String> javaIn(Path page) {
        return JAVA.matcher(Manual.read(page))
                .results()
                .map(code -> code.group(1))
                .toList();
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }
}
