package dev.banyan.tree.actor;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeMessage;

/**
 * The envelope of a control message between two nodes. Its wire name is defined in reference.conf.
 *
 * @param to the recipient; the message is dropped if that node has restarted and so has a different ID
 */
public record TreeMail(NodeId from, NodeId to, TreeMessage message) implements TreeBuilder.Command {}
