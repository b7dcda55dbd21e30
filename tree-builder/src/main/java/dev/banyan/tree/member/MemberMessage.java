package dev.banyan.tree.member;

import dev.banyan.tree.protocol.TreeMessage;

/** Messages that members exchange regardless of their tree builder. */
public sealed interface MemberMessage extends TreeMessage {
    /**
     * Notifies a contact, once, that the sender uses a different builder. The contact might never notice otherwise.
     *
     * @param protocol the sender's protocol, as named in the settings
     */
    record BuiltBy(String protocol) implements MemberMessage {}
}
