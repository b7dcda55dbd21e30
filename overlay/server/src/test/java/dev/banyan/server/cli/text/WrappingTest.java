package dev.banyan.server.cli.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WrappingTest {
    @Test
    void breaksBetweenWordsAndIndentsWhatFollows() {
        assertThat(Wrapping.lines("one two three four five", 9, 2))
                .containsExactly("one two", "  three", "  four", "  five");
        assertThat(Wrapping.lines("one two", 7, 2)).containsExactly("one two");
        assertThat(Wrapping.lines("", 7, 2)).containsExactly("");
    }

    @Test
    void figuresStayTogetherWhereThereIsACommaBeforeThem() {
        assertThat(Wrapping.lines("app.tar from node-1, 3 of 3 have it", 25, 2))
                .containsExactly("app.tar from node-1,", "  3 of 3 have it");
        assertThat(Wrapping.lines("a, one two three", 12, 0)).containsExactly("a, one two", "three");
    }

    @Test
    void aWordLongerThanALineStaysWhole() {
        assertThat(Wrapping.lines("see /a/very/long/path now", 8, 2))
                .containsExactly("see", "  /a/very/long/path", "  now");
        assertThat(Wrapping.lines("/a/very/long/path", 8, 2)).containsExactly("/a/very/long/path");
    }

    @Test
    void aParagraphFillsItsLinesAndNeverBreaksASettingName() {
        assertThat(Wrapping.paragraph("a, one two three", 10)).containsExactly("a, one two", "three");
        assertThat(Wrapping.paragraph("see banyan.bulk.keep or banyan.link.up-limit", 8))
                .containsExactly("see", "banyan.bulk.keep", "or", "banyan.link.up-limit");
    }

    @Test
    void aNameKeepsItsBeginningAndMoreOfItsEnd() {
        assertThat(Wrapping.shorten("backup-2024-05-01.tar", 14))
                .isEqualTo("backu~5-01.tar")
                .hasSize(14);
        assertThat(Wrapping.shorten("app.tar", 7)).isEqualTo("app.tar");
        assertThat(Wrapping.shorten("backup-2024-05-01.tar", 1)).hasSize(Wrapping.NAME_LENGTH_MIN);
    }
}
