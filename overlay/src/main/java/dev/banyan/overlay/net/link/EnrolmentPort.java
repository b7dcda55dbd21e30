package dev.banyan.overlay.net.link;

import dev.banyan.overlay.net.link.frame.FrameRules;
import dev.banyan.overlay.net.link.frame.FrameTypes;
import io.netty.handler.ssl.SslContext;
import java.util.concurrent.CompletionStage;

/**
 * Serves <em>enrolment</em>: a machine without a valid certificate requests one. The service shares the TCP port on
 * which the node accepts links from its peers, and a client selects it by the TLS server name. The client sends one
 * frame of type {@link FrameTypes#HELLO}, and receives one of type {@code FrameTypes.WELCOME}. Its connection counts
 * towards {@code maxPendingHandshakes} until it closes.
 */
public interface EnrolmentPort {
    /** The TLS server name (SNI). RFC 2606 reserves its domain. */
    String SERVER_NAME = "enrol.banyan.invalid";

    /** Maximum length of a request in bytes. */
    int REQUEST_BYTES_MAX = FrameRules.ENROLMENT_LIMIT;

    /** Returns the server's TLS context, which requires no client certificate. May be called from any thread. */
    SslContext context();

    /**
     * Handles an untrusted request. Called on an event loop; must not block.
     *
     * @param host the client's IP address
     */
    CompletionStage<byte[]> respond(String host, byte[] request);
}
