package dev.banyan.server.mirror.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredCredentialsTest {
    @TempDir
    Path home;

    private final List<String> warnings = new ArrayList<>();

    private StoredCredentials withDockerConfig(String json) throws IOException {
        Files.writeString(Files.createDirectories(home.resolve(".docker")).resolve("config.json"), json);
        return new StoredCredentials(Map.of("HOME", home.toString(), "PATH", home.toString()), warnings::add);
    }

    @Test
    void findsTheLoginOfExactlyThatRegistry() throws IOException {
        StoredCredentials stored = withDockerConfig("""
                {"auths": {"https://index.docker.io/v1/": {"auth": "aHViOjE="}, "r.test:5000": {"username": "a", "password": "b"}}}""");
        assertThat(stored.find("docker.io", "app")).contains("Basic aHViOjE=");
        assertThat(stored.find("r.test:5000", "app")).contains("Basic YTpi");
        assertThat(stored.find("r.test", "app")).isEmpty();
        assertThat(warnings).isEmpty();
    }

    @Test
    void theLoginOfTheClosestNamespaceWins() throws IOException {
        StoredCredentials stored = withDockerConfig("""
                {"auths": {"r.test": {"auth": "MQ=="}, "r.test/team": {"auth": "Mg=="}}}""");
        assertThat(stored.find("r.test", "team/web/app")).contains("Basic Mg==");
        assertThat(stored.find("r.test", "teams/app")).contains("Basic MQ==");
    }

    @Test
    void podmansLoginComesFirst() throws IOException {
        Files.writeString(
                Files.createDirectories(home.resolve(".config/containers")).resolve("auth.json"),
                "{\"auths\": {\"r.test\": {\"auth\": \"cDox\"}}}");
        assertThat(withDockerConfig("{\"auths\": {\"r.test\": {\"auth\": \"ZDox\"}}}")
                        .find("r.test", "app"))
                .contains("Basic cDox");
    }

    @Test
    void asksTheCredentialHelper() throws IOException {
        Path helper = Files.writeString(home.resolve("docker-credential-test"), """
                #!/bin/sh
                read -r host
                [ "$1 $host" = "get r.test" ] && echo '{"Username": "a", "Secret": "b"}'
                """);
        Files.setPosixFilePermissions(helper, PosixFilePermissions.fromString("rwx------"));
        StoredCredentials stored = withDockerConfig("""
                {"auths": {"r.test": {}}, "credsStore": "test", "credHelpers": {"cloud.test": "absent"}}""");
        assertThat(stored.find("r.test", "app")).contains("Basic YTpi");
        assertThat(stored.find("other.test", "app")).isEmpty();
        assertThat(stored.find("cloud.test", "app")).isEmpty();
        assertThat(warnings).singleElement().asString().contains("docker-credential-absent is not on the PATH");
    }

    @Test
    void aBrokenFileIsReportedWithoutItsContent() throws IOException {
        assertThat(withDockerConfig("{\"auths\": SECRET").find("r.test", "app")).isEmpty();
        assertThat(warnings).singleElement().asString().contains("config.json").doesNotContain("SECRET");
    }
}
