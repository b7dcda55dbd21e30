package dev.banyan.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.group.status.BuildVersion;
import dev.banyan.tree.protocol.NodeId;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;

/** Resolves the class paths of applications with Maven, from a private repository that contains this build's jars and POMs. */
final class ApplicationBuild {
    /** In place of an artifact: the web starter, with Gson instead of Jackson. */
    static final String WEB_WITH_GSON = "web-with-gson";

    private static final Path DIRECTORY = Path.of("target", "applications").toAbsolutePath();
    private static final Path REPOSITORY = DIRECTORY.resolve("repository");
    private static final String VERSION = BuildVersion.get();

    private final List<String> names = new ArrayList<>();

    /** Adds an application that depends on artifacts of Spring Boot or Banyan. */
    void add(String name, String boot, List<String> artifacts) throws IOException {
        names.add(name);
        Files.writeString(Files.createDirectories(DIRECTORY.resolve(name)).resolve("pom.xml"), """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <parent>
                    <groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-parent</artifactId>
                    <version>%s</version><relativePath/>
                  </parent>
                  <artifactId>%s</artifactId>
                  <dependencies>%s</dependencies>
                </project>
                """.formatted(
                boot, name, artifacts.stream().map(ApplicationBuild::dependency).collect(Collectors.joining())));
    }

    private static String dependency(String artifact) {
        if (artifact.equals(WEB_WITH_GSON)) {
            return """
                    <dependency>
                      <groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-web</artifactId>
                      <exclusions>
                        <exclusion><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-json</artifactId></exclusion>
                      </exclusions>
                    </dependency>
                    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
                    """;
        }
        String source = artifact.startsWith("banyan")
                ? "<groupId>dev.banyan</groupId><version>" + VERSION + "</version>"
                : "<groupId>org.springframework.boot</groupId>";
        return "<dependency>" + source + "<artifactId>" + artifact + "</artifactId></dependency>";
    }

    void resolve() throws Exception {
        install("banyan", "../..");
        copyJar(NodeId.class, install("banyan-tree-builder", "../../tree-builder"));
        copyJar(Overlay.class, install("banyan-overlay", ".."));
        String starter = install("banyan-spring-boot-starter", ".").toString();
        String classes = location(BanyanAutoConfiguration.class).toString();
        assertThat(ToolProvider.findFirst("jar")
                        .orElseThrow()
                        .run(System.out, System.err, "cf", starter, "-C", classes, "."))
                .isZero();
        Files.writeString(DIRECTORY.resolve("pom.xml"), """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <groupId>test</groupId><artifactId>all</artifactId><version>1</version><packaging>pom</packaging>
                  <modules><module>%s</module></modules>
                </project>
                """.formatted(String.join("</module><module>", names)));
        run(
                DIRECTORY,
                List.of(
                        "mvn",
                        "-B",
                        "-q",
                        "-T1",
                        "-Dmaven.repo.local=" + REPOSITORY,
                        "-Dmdep.outputFile=class-path",
                        "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath"));
    }

    /** Copies a module's POM, and returns where its jar belongs. */
    private static Path install(String artifact, String module) throws IOException {
        Path into = Files.createDirectories(REPOSITORY.resolve("dev/banyan/" + artifact + "/" + VERSION));
        String stem = artifact + "-" + VERSION;
        Files.writeString(
                into.resolve(stem + ".pom"),
                Files.readString(Path.of(module, "pom.xml")).replace("${revision}", VERSION));
        return into.resolve(stem + ".jar");
    }

    private static void copyJar(Class<?> member, Path target) throws Exception {
        assertThat(location(member))
                .as("the packaged jar; run the phase verify")
                .isRegularFile();
        Files.copy(location(member), target, StandardCopyOption.REPLACE_EXISTING);
    }

    private static Path location(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    /** Runs {@link ProbeApplication} on an application's class path, and returns its output. */
    String probe(String name, List<String> arguments) throws Exception {
        Path directory = DIRECTORY.resolve(name);
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                location(ProbeApplication.class)
                        + File.pathSeparator
                        + Files.readString(directory.resolve("class-path")),
                ProbeApplication.class.getName()));
        command.addAll(arguments);
        return run(directory, command);
    }

    private static String run(Path directory, List<String> command) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES) && process.exitValue() == 0)
                    .as("%s succeeds; see %s", command.get(0), output)
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }
}
