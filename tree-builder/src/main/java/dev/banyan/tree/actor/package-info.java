/**
 * The actor that runs a group's tree builder, and the wire format of tree messages. Control messages are called mail
 * here. Protocol rules and sockets do not belong in this package; {@link dev.banyan.tree.protocol} has the glossary.
 */
@NullMarked
package dev.banyan.tree.actor;

import org.jspecify.annotations.NullMarked;
