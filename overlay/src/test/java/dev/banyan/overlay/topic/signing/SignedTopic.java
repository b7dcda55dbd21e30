package dev.banyan.overlay.topic.signing;

import dev.banyan.overlay.engine.live.MessageFormat;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.overlay.net.security.TestAuthority;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The keys and the signed batches of the topic {@code config}, which only {@code build} may publish. */
public final class SignedTopic {
    public static final StreamId STREAM = new StreamId("config", NodeId.outbound("build", 7), 1);

    public final TopicRules rules = TopicRulesTest.rules("config = [build]");
    public final TestAuthority authority;
    public final MessageSignatures reader;
    public final MessageSignatures build;
    public final MessageSignatures thief;
    public final SigningDirectory directory;
    public final BatchVerifier verifier;
    public long micros = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());

    public SignedTopic(Path files) throws Exception {
        authority = new TestAuthority(files, "ca");
        reader = signatures(authority, "reader");
        build = signatures(authority, "build");
        thief = signatures(authority, "thief");
        directory = new SigningDirectory("reader", rules, new SigningDirectory.Records() {
            @Override
            public CompletableFuture<?> write(String key, byte[] body) {
                return received();
            }

            @Override
            public CompletableFuture<?> received() {
                return CompletableFuture.completedFuture(true);
            }
        });
        verifier = new BatchVerifier("g", rules, reader, directory);
    }

    public static MessageSignatures signatures(TestAuthority authority, String node) throws Exception {
        return new MessageSignatures("c", Optional.of(authority.tls(node, "jdk")), Optional.empty());
    }

    public byte[] unsigned(String text) {
        return ByteBuffer.allocate(MessageFormat.HEADER_BYTES + text.length())
                .putInt(text.length())
                .putLong(micros)
                .put(text.getBytes(StandardCharsets.US_ASCII))
                .array();
    }

    /** Returns the messages of a batch of the real publisher. */
    public List<byte[]> batch(long before, String... texts) {
        return batch(build, STREAM, before, texts);
    }

    public List<byte[]> batch(MessageSignatures signer, StreamId stream, long before, String... texts) {
        List<byte[]> messages = new ArrayList<>();
        new BatchWriter(
                        stream,
                        content -> signer.sign(
                                MessageSignatures.Kind.TOPIC,
                                "g",
                                stream.publisher().name(),
                                content))
                .write(
                        before,
                        Stream.of(texts)
                                .map(this::unsigned)
                                .map(ByteBuffer::wrap)
                                .toList(),
                        batch -> {
                            BatchWriter.split(batch)
                                    .forEach(message ->
                                            messages.add(ByteBufUtil.getBytes(Unpooled.wrappedBuffer(message))));
                            batch.release();
                        });
        return messages;
    }

    public static byte[] join(List<byte[]> messages) {
        return ByteBufUtil.getBytes(Unpooled.wrappedBuffer(messages.toArray(byte[][]::new)));
    }

    /** Returns the values of whole messages. */
    public static List<String> texts(byte[] bytes) {
        List<String> texts = new ArrayList<>();
        for (ByteBuffer message : BatchWriter.split(Unpooled.wrappedBuffer(bytes))) {
            boolean hasHeaders = MessageFormat.hasHeaders(message.getInt());
            message.position(MessageFormat.HEADER_BYTES + (hasHeaders ? Short.BYTES : 0));
            SignatureHeader.take(message);
            texts.add(StandardCharsets.US_ASCII.decode(message).toString());
        }
        return texts;
    }

    /** Changes the last byte of a message's value. */
    public static byte[] altered(byte[] message) {
        byte[] copy = message.clone();
        copy[copy.length - 1] = '!';
        return copy;
    }

    public long rejections() {
        return reader.rejections(MessageSignatures.Kind.TOPIC);
    }

    public void revokeBuild(Instant at) {
        reader.tls().trust().revoke(new Revocation("build", at, Instant.now(), List.of(), List.of(), false));
    }
}
