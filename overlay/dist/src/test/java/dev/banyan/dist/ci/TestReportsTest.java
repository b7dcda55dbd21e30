package dev.banyan.dist.ci;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestReportsTest {
    private static final String ONE_SKIPPED = """
            <testcase name="loads"/>
            <testcase name="fires(String)[2]"><skipped message="no promtool"/></testcase>
            """;

    @TempDir
    Path root;

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    private boolean check(String allowedSkips, String testCases, String... mavenOptions) throws IOException {
        Files.writeString(Files.createDirectory(root.resolve(".ci")).resolve("allowed-skips"), allowedSkips);
        Files.writeString(
                Files.createDirectories(root.resolve("bench/target/surefire-reports"))
                        .resolve("TEST-a.AlertsTest.xml"),
                "<testsuite name='a.AlertsTest' time='1,200.5'>" + testCases + "</testsuite>");
        return new TestReports(root, List.of(mavenOptions)).check("ci", new PrintStream(output, true, UTF_8));
    }

    @Test
    void anUnlistedSkipFailsTheRunAndIsNamed() throws IOException {
        assertThat(check("AlertsTest#other Needs IPv6.", ONE_SKIPPED)).isFalse();
        assertThat(output.toString(UTF_8)).contains("SKIPPED AlertsTest#fires: no promtool");
    }

    @Test
    void aListedSkipPassesAndTheDurationsAreRecorded() throws IOException {
        assertThat(check("# Comment\n\nAlertsTest#fires Needs IPv6.", ONE_SKIPPED))
                .isTrue();
        assertThat(output.toString(UTF_8)).contains("ci: 1 passed, 0 failed, 1 skipped");
        assertThat(root.resolve("target/banyan/test-times/ci.tsv")).hasContent("1200.5\t2\tbench\tAlertsTest");
    }

    @Test
    void anEntryWithoutAReasonAllowsNothing() throws IOException {
        assertThat(check("AlertsTest#fires ", ONE_SKIPPED)).isFalse();
        assertThat(output.toString(UTF_8)).contains("gives no reason for AlertsTest#fires");
    }

    @Test
    void aClassOrARunWithoutTestsFails() throws IOException {
        assertThat(check("", "")).isFalse();
        assertThat(output.toString(UTF_8)).contains("SKIPPED AlertsTest: the class ran no test", "No test ran.");
    }

    @Test
    void aFailurePrintsTheCommandThatRepeatsItsSeeds() throws IOException {
        String failure = "<testcase name='fires(long)[3]'><failure/></testcase>";

        assertThat(check("", failure, "-Plint,long", "-Dbanyan.rotation=17", "-Dtags=!a", "-Dtest=A,B"))
                .isFalse();
        assertThat(output.toString(UTF_8))
                .contains(
                        "FAILED AlertsTest#fires",
                        "mvn verify -Plong -Dbanyan.rotation=17 '-Dtags=!a' -pl bench -am -Dtest=AlertsTest ");
    }
}
