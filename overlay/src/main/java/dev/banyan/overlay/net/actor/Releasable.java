package dev.banyan.overlay.net.actor;

/**
 * A message that owns something that must not be lost, such as pooled buffers. {@link LoopActor#tell} either passes it to
 * the actor, which then owns it even if it throws, or releases it exactly once.
 */
public interface Releasable {
    /** Frees what the message owns, because it will not be processed. Any thread; must not block or throw. */
    void release();
}
