package dev.banyan.dist.lab;

import dev.banyan.overlay.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;

/** Takes commands and files from the manual, so that the tests run what it says. */
final class GuideText {
    private GuideText() {}

    /** The first code block of a guide that contains the text. */
    static String block(String guide, String text) throws IOException {
        return Pattern.compile("(?ms)^```\\w*\n(.*?)^```")
                .matcher(Files.readString(Repository.ROOT.resolve("overlay/docs/guides/" + guide + ".md")))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError(guide + " has no code block with " + text));
    }
}
