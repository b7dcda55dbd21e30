package dev.banyan.sim;

import dev.banyan.tree.attach.Attachment;
import dev.banyan.tree.sim.SimInvariant;
import dev.banyan.tree.sim.Simulation;
import java.util.Optional;

/**
 * Checks that no node has too many children in the distribution tree. Each child occupies a slot of its
 * parent, and so does a reservation for a joining child. The parent's fan-out limits its ordinary slots. {@code
 * outboundSlots} limits its outbound slots, which are for children that accept no incoming connections, or that can
 * reach no member with a free ordinary slot. The separate slots for children behind NAT are not checked.
 */
record FanOutInvariant(SimGroup group, int outboundSlotsMax) implements SimInvariant {

    @Override
    public Optional<String> violation(Simulation simulation, int changedNode) {
        SimNode node = group.nodeAt(changedNode);
        if (node == null || !node.mayHaveChangedTree()) {
            return Optional.empty();
        }
        Attachment attachment = node.attachment();
        if (attachment.usedOutboundSlots() > outboundSlotsMax) {
            return Optional.of(node.id() + " uses " + attachment.usedOutboundSlots() + " of " + outboundSlotsMax
                    + " outbound slots");
        }
        return attachment.usedSlots() > attachment.slots()
                ? Optional.of(node.id() + " uses " + attachment.usedSlots() + " of " + attachment.slots() + " slots: "
                        + attachment.children())
                : Optional.empty();
    }
}
