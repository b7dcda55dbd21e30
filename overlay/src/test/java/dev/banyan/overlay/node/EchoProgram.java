package dev.banyan.overlay.node;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.Publisher;
import dev.banyan.overlay.SubscribeOptions;
import dev.banyan.overlay.TopicCodec;
import java.io.IOException;
import java.io.OutputStream;

/** An application that uses only topics: it echoes messages until its input ends. System properties configure it. */
final class EchoProgram {
    private EchoProgram() {}

    public static void main(String[] arguments) throws IOException {
        try (Overlay overlay = Overlay.start(OverlaySettings.load())) {
            Group group = overlay.join("g").toCompletableFuture().join();
            Publisher<String> echoes = group.topic("echoes", TopicCodec.text()).publisher();
            group.topic("calls", TopicCodec.text())
                    .onMessage(SubscribeOptions.earliest(), call -> echoes.tryPublish(call.value()), gap -> {});
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }
}
