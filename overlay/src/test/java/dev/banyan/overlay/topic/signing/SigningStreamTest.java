package dev.banyan.overlay.topic.signing;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.live.LiveStreams;
import dev.banyan.overlay.engine.live.OutgoingStream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SigningStreamTest {
    private final CompletableFuture<Boolean> recordsReceived = new CompletableFuture<>();
    private final CompletableFuture<String> writtenRecord = new CompletableFuture<>();
    private final CompletableFuture<Boolean> sent = new CompletableFuture<>();

    @Test
    void recordsTheCertificateOfAMessageThatWasSignedBeforeTheRecordsArrived(@TempDir Path files) throws Exception {
        SignedTopic topic = new SignedTopic(files);
        SigningDirectory directory = new SigningDirectory("build", topic.rules, new SigningDirectory.Records() {
            @Override
            public CompletableFuture<?> write(String key, byte[] body) {
                writtenRecord.complete(key);
                return writtenRecord;
            }

            @Override
            public CompletableFuture<?> received() {
                return recordsReceived;
            }
        });
        OutgoingStream stream = fake(OutgoingStream.class, (_, method, arguments) -> {
            if (method.getName().equals("write")) {
                sent.complete(((ByteBuf) arguments[0]).release());
            }
            return SignedTopic.STREAM;
        });
        SignedStreams.Wiring wiring = new SignedStreams.Wiring(
                "g", null, topic.build, directory, null, _ -> CompletableFuture.completedStage(true), 0, 0, 0);

        new SigningStream(fake(LiveStreams.class, (_, _, _) -> stream), "config", null, wiring)
                .write(Unpooled.wrappedBuffer(topic.unsigned("only")));
        assertThat(sent).succeedsWithin(SOON);
        assertThat(writtenRecord).isNotDone();
        recordsReceived.complete(true);

        assertThat(writtenRecord).succeedsWithin(SOON).isEqualTo("topic-certificates");
    }

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
