package dev.banyan.overlay.net.link.frame;

import java.util.stream.Stream;

/** The reason why a link was refused or ended. The code is sent on the wire, so its meaning must never change. */
public enum LinkReason {
    /** No other reason applies, or a REFUSED or BYE frame has a code that this release does not know. */
    OTHER(0),
    /** The first bytes are not a Banyan hello. */
    NOT_BANYAN(1),
    /** The first bytes are a plain HTTP request. */
    HTTP_REQUEST(2),
    /** The peer started a TLS handshake, but this node uses plain text. */
    TLS_REQUEST(3),
    /** The hello or its answer is malformed or invalid, or this node's own hello is too long to send. */
    BAD_HANDSHAKE(4),
    /** The nodes have no protocol version in common. */
    VERSION_MISMATCH(5),
    /** The peer belongs to another cluster. */
    OTHER_CLUSTER(6),
    /** The acceptor is not a member of the group that the hello names. */
    OTHER_GROUP(7),
    /** A node other than the dialled one responded. */
    WRONG_NODE(8),
    /** A node dialled itself, or another process runs under its name. */
    SELF(9),
    /** The handshake did not end within {@code handshake-timeout}. */
    HANDSHAKE_TIMEOUT(10),
    /** The node has reached {@code max-connections}. */
    TOO_MANY_CONNECTIONS(11),
    /** The acceptor has reached {@code maxPendingHandshakes}. */
    TOO_MANY_HANDSHAKES(12),
    /** The acceptor refuses a tree link, for example for an unknown reservation or because no child slot is free. */
    NO_RESERVATION(13),
    /** The acceptor does not know the file transfer that the hello names. */
    UNKNOWN_TRANSFER(14),
    /** The acceptor has no capacity for this link. This release never sends it; see {@link #NO_RESERVATION}. */
    NO_SLOT(15),
    /** The acceptor is stopping. */
    STOPPING(16),
    /** The peer sent plain text, but this node requires TLS. */
    NOT_TLS(17),
    /** TLS failed, for example because a certificate is not from a trusted CA or the data was tampered with. */
    TLS_FAILED(18),
    /** The peer's certificate does not match the node that the peer claims to be. */
    WRONG_CERTIFICATE(19),
    /** A frame longer than its type allows. */
    OVERSIZED_FRAME(20),
    /** A frame of length zero, which leaves no room for its type. */
    EMPTY_FRAME(21),
    /** A frame type that is unknown, or not allowed on this kind of link or at this moment. */
    UNEXPECTED_TYPE(22),
    /** A frame with an invalid payload: too short, with trailing bytes, or with values out of range. */
    MALFORMED_FRAME(23),
    /** The connection ended in the middle of a handshake frame. */
    TRUNCATED_FRAME(24),
    /** The unsent bytes exceeded {@code unsentHardLimit} plus one data frame, because the peer does not read. */
    PEER_DOES_NOT_READ(25),
    /** Nothing was received for {@code dead-after}, plus any allowance for congestion or a shortage of CPU time. */
    SILENT(26),
    /**
     * A well-formed frame violates the protocol of a higher layer, for example by exceeding its flow-control credit.
     */
    PROTOCOL_ERROR(27),
    /** The acceptor is still starting, or has no room for another mail link; the dialler retries later. */
    BUSY(28),
    /** The certificate of one end has been revoked. */
    REVOKED(29),
    /** This node closed the link. */
    CLOSED_HERE(30),
    /** The peer closed the link with a BYE frame. */
    CLOSED_BY_PEER(31),
    /** No process listens at the address, so the peer is dead. */
    CONNECTION_REFUSED(32),
    /** The connection was reset, or ended without a BYE frame. This usually means that the peer's process is dead. */
    CONNECTION_LOST(33),
    /** The connection could not be made for another reason: no route, time-out, unknown host. */
    CONNECT_FAILED(34),
    /** This node reset the connection without a BYE frame, as a crash would, or stopped before it had connected. */
    ABORTED(35),
    /** A callback or other code on this node threw an unexpected exception, which indicates a programming error. */
    INTERNAL_ERROR(36);

    private final int code;

    LinkReason(int code) {
        this.code = code;
    }

    /** Whether this reason can result from a normal race between correct nodes, and is therefore not warned about. */
    public boolean isBenignRace() {
        return switch (this) {
            case OTHER, NO_RESERVATION, UNKNOWN_TRANSFER, STOPPING, BUSY -> true;
            default -> false;
        };
    }

    /** Whether this reason means that the peer violated the protocol. */
    public boolean isPeerAtFault() {
        return switch (this) {
            case OVERSIZED_FRAME, EMPTY_FRAME, UNEXPECTED_TYPE, MALFORMED_FRAME, PROTOCOL_ERROR -> true;
            default -> false;
        };
    }

    /** Whether one end failed to prove that it belongs to the cluster, or only one end uses TLS. */
    public boolean isTrustFailure() {
        return switch (this) {
            case TLS_REQUEST, NOT_TLS, TLS_FAILED, WRONG_CERTIFICATE, REVOKED -> true;
            default -> false;
        };
    }

    /** Number on the wire; 0 to 255. */
    public int code() {
        return code;
    }

    /** The reason with this number, or {@link #OTHER}. */
    public static LinkReason ofCode(int code) {
        return Stream.of(values())
                .filter(reason -> reason.code == code)
                .findFirst()
                .orElse(OTHER);
    }
}
