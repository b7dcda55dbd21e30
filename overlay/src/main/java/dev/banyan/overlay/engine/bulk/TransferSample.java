package dev.banyan.overlay.engine.bulk;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The rates of one transfer on one node, and the causes of its delays, sampled for about a second. Sent between nodes
 * as CBOR, so the component names are part of the wire format.
 *
 * @param heldBytes the number of bytes of the content that the node has and can send to peers
 * @param chunkBytes the chunk size, which is the resolution of all byte counts and rates; 0 in {@link #NONE}
 * @param waitsFor the local cause of delay: {@link #CPU}, {@link #DISK}, {@link #INPUT} (the pipe or server from which
 *     the transfer's source reads the content) or {@link #COPIES_CAP} (the limit on how many copies of the content the
 *     source uploads); empty if there is none
 * @param receiveLimit the name of the setting that throttled reception; empty if none did
 * @param sentBytesPerSecond the send rate to all peers, before compression
 * @param peakSentBytesPerSecond the highest send rate so far in this transfer
 * @param peers at most {@link #PEERS_MAX} peers, in descending order of the rate received from them
 */
public record TransferSample(
        long heldBytes,
        int chunkBytes,
        String waitsFor,
        String receiveLimit,
        long sentBytesPerSecond,
        long peakSentBytesPerSecond,
        List<Peer> peers) {
    private static final Pattern PRINTABLE_NAME = Pattern.compile("\\p{Graph}{0,255}");

    /** The sample of a node on which the transfer does not run. */
    public static final TransferSample NONE = new TransferSample(0, 0, "", "", 0, 0, List.of());

    public static final String CPU = "cpu";
    public static final String DISK = "disk";
    public static final String INPUT = "input";
    public static final String COPIES_CAP = "banyan.bulk.max-source-copies";

    static final int PEERS_MAX = 64;

    public TransferSample {
        peers = List.copyOf(peers);
        requirePrintableName(receiveLimit);
    }

    /** Validates a name, because names from other nodes are printed on terminals. */
    private static void requirePrintableName(String name) {
        if (!PRINTABLE_NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("a name in a sample must have at most 255 visible ASCII characters");
        }
    }

    /**
     * The traffic on the links to one peer.
     *
     * @param receivedBytesPerSecond the receive rate, after decompression
     * @param sentBytesPerSecond the send rate, before compression
     * @param backlogged whether data for the peer was waiting for the network or a rate limit for most of the sample
     * @param sendLimit the name of the setting or option that sets that rate limit; empty if no limit was the cause
     */
    public record Peer(
            String name, long receivedBytesPerSecond, long sentBytesPerSecond, boolean backlogged, String sendLimit) {
        public Peer {
            requirePrintableName(name);
            requirePrintableName(sendLimit);
        }
    }
}
