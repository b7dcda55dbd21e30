package dev.banyan.overlay.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.attach.AttachMessage;
import dev.banyan.tree.protocol.NodeId;
import java.io.IOException;
import java.util.Collections;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TreeFramesTest {
    private static final NodeId SELF = new NodeId("a", 1, "a:1");
    private static final NodeId PEER = new NodeId("b", 1, "b:1");

    private final TreeFrames frames = new TreeFrames("g", 64 * 1024);

    @Test
    void doesNotEncodeWhatIsLongerThanAFrameMayBe() {
        AttachMessage.Assignment line = new AttachMessage.Assignment(SELF, PEER, Optional.empty());
        assertThat(frames.encode(new AttachMessage.FailoverPlan(Collections.nCopies(64 * 1024, line))))
                .isEmpty();
    }

    @Test
    void readsWhatItHasWritten() throws IOException {
        AttachMessage.Leaving message = new AttachMessage.Leaving(false);
        TreeFrames.Encoded encoded = frames.encode(message).orElseThrow();
        assertThat(encoded.type()).isEqualTo(TreeFrames.TREE_MESSAGE);
        assertThat(frames.decodeTreeMessage(encoded.payload())).isEqualTo(message);
    }
}
