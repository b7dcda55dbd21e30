package dev.banyan.overlay.net.link;

import dev.banyan.overlay.net.link.frame.FrameTypes;
import io.netty.handler.ssl.SslContext;
import java.util.concurrent.CompletionStage;

/**
 * Serves certificate requests (enrolment) on the link port. A client selects enrolment by the TLS server name, sends one frame of type
 * {@link FrameTypes#HELLO}, and receives one of type {@code FrameTypes.WELCOME}. The connection counts towards
 * {@code maxPendingHandshakes} until it closes.
 */
public interface EnrolmentPort {
    /** The TLS server name (SNI). RFC 2606 reserves the domain {@code .invalid}, so no real host has this name. */
    String SERVER_NAME = "enrol.banyan.invalid";

    /** Returns the server's TLS context, which requires no client certificate. May be called from any thread. */
    SslContext context();

    /**
     * Handles an untrusted request. Called on an event loop; must not block.
     *
     * @param host the client's IP address
     */
    CompletionStage<byte[]> respond(String host, byte[] request);
}
