package dev.banyan.overlay.net.link.emulation;

/** Intercepts the frames that a node sends on its tree links, so that a test can emulate a malicious node. */
public interface FrameTap {
    /** Receives the frames for one link, on any thread. Must not block. */
    interface Sink {
        void send(int type, byte[] payload);
    }

    /**
     * Called when a tree link opens.
     *
     * @param link sends a frame to the peer
     * @return the sink that receives the frames that the node sends on this link; it may pass them on to {@code link}
     */
    Sink opened(String peerName, Sink link);
}
