package dev.banyan.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class TestingGuideTest {
    @Test
    void theGuideShowsTheExampleThatTheBuildRuns() throws IOException {
        String source = Files.readString(Path.of("src/test/java/dev/banyan/testkit/example/PricesTest.java"));

        assertThat(Files.readString(Path.of("../docs/guides/testing.md")))
                .contains("```java\n" + source.substring(source.indexOf("import ")) + "```");
    }
}
