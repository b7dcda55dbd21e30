package dev.banyan.overlay.net.link;

import dev.banyan.overlay.net.link.frame.LinkReason;

/**
 * The reason why a link ended or never opened.
 *
 * @param cause a human-readable description, which usually names the peer
 * @param processGone whether the peer's process is known to be dead: its address refuses connections, its host closed
 *     an open link without a BYE frame, or a restarted instance of the same node responded. Also true if the peer's
 *     certificate has been revoked.
 */
public record LinkEnd(LinkReason reason, String cause, boolean processGone) {

    /** Whether the peer is dead, unreachable or silent. After a deliberate close or refusal, this equals {@link #processGone}. */
    public boolean peerLost() {
        return switch (reason) {
            case SILENT, CONNECTION_LOST, CONNECTION_REFUSED, CONNECT_FAILED -> true;
            default -> processGone;
        };
    }

    /**
     * Whether a failed connection attempt did not reach the intended peer: either nothing responded, or the response
     * came from another machine or a firewall. Meaningful only if the link never opened.
     */
    public boolean peerUnreachable() {
        return switch (reason) {
            case CONNECTION_REFUSED,
                    CONNECT_FAILED,
                    CONNECTION_LOST,
                    HANDSHAKE_TIMEOUT,
                    WRONG_NODE,
                    SELF,
                    OTHER_CLUSTER,
                    NOT_BANYAN,
                    NOT_TLS,
                    TLS_FAILED,
                    WRONG_CERTIFICATE -> true;
            default -> false;
        };
    }

    /** Whether this node closed the link because the peer violated the protocol. */
    public boolean peerAtFault() {
        return reason.isPeerAtFault();
    }
}
