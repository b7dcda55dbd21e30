package dev.banyan.overlay.engine.state.core;

/** Receives the changes of {@link StateCore#MEMBER_TABLE}, in addition to {@link StateActions}. Must not change the core. */
public interface MemberTableListener {
    /** See {@link StateActions#valueChanged}. */
    void changed(Entry entry, boolean alive);

    /** See {@link StateActions#valueForgotten}. */
    void forgotten(Entry entry);

    /** Another incarnation with this node's name has overwritten this node's entry, which the core then writes again. */
    void overwritten(Entry other);
}
