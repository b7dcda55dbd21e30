package dev.banyan.overlay.engine.state.core;

/** Receives changes of {@link StateCore#MEMBER_TABLE}, as {@link StateActions} does. Must not modify the core. */
public interface MemberTableListener {
    /** An entry has changed, or its owner has departed ({@code alive} is false) or returned. */
    void changed(Entry entry, boolean alive);

    /** An entry has been dropped; {@link StateActions#valueForgotten} lists the reasons. */
    void forgotten(Entry entry);

    /** Another incarnation with this node's name has overwritten this node's entry, which the core then writes again. */
    void overwritten(Entry other);
}
