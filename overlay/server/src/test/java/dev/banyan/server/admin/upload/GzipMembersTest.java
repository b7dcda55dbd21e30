package dev.banyan.server.admin.upload;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class GzipMembersTest {
    private static InputStream member(int value) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(value);
        }
        return new ByteArrayInputStream(packed.toByteArray());
    }

    @Test
    void readsAMemberThatIsNotYetAvailableAndIgnoresPadding() throws IOException {
        InputStream members = new SequenceInputStream(member(1), member(2));

        try (InputStream in =
                GzipMembers.open(new SequenceInputStream(members, new ByteArrayInputStream(new byte[512])), 1024)) {
            assertThat(in.readAllBytes()).containsExactly(1, 2);
        }
    }
}
