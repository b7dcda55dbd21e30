package dev.banyan.overlay.link.emulation;

/** Stands between a node and its tree links, so that a test can play a malicious member. */
public interface FrameTap {
    /** Takes the frames for one link, on any thread. Must not block. */
    interface Sink {
        void send(int type, byte[] payload);
    }

    /** Called when a tree link opens. Returns what receives the node's frames instead of {@code link}. */
    Sink opened(String peerName, Sink link);
}
