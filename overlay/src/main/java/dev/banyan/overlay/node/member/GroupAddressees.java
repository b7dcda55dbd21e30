package dev.banyan.overlay.node.member;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.topic.GroupContact;
import dev.banyan.overlay.topic.RecipientResolver;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Resolves the names and labels to which a query or message is addressed into member names. Thread-safe.
 *
 * @param self the name of this member
 * @param members the names of all known members
 * @param contactState returns whether this node has met another member
 * @param failedMembers returns the failed members that the given names and labels select
 */
record GroupAddressees(
        String self,
        MemberLabels labels,
        Supplier<Collection<String>> members,
        Supplier<GroupContact> contactState,
        UnaryOperator<List<String>> failedMembers)
        implements RecipientResolver {
    @Override
    public List<String> resolve(List<String> namesAndLabels) {
        if (namesAndLabels.isEmpty()) {
            return List.of();
        }
        Set<String> known = new HashSet<>(members.get());
        for (String name : namesAndLabels) {
            if (name.indexOf('=') < 0 && !known.contains(name)) {
                throw new OverlayException(
                        Reason.NO_SUCH_MEMBER,
                        "no member is named " + name
                                + "; 'banyan member list' lists the members, and 'banyan tree' also the unreachable ones");
            }
        }
        return labels.selectedBy(namesAndLabels);
    }

    @Override
    public List<String> failedMembers(List<String> namesAndLabels) {
        List<String> failed = failedMembers.apply(namesAndLabels);
        if (failed.isEmpty()) {
            return failed;
        }
        // Omit members that are present again: one that has just returned may still be listed as failed.
        Set<String> withKnownLabels = labels.byMember().keySet();
        Collection<String> known = members.get();
        return failed.stream()
                .filter(name -> !withKnownLabels.contains(name) || !known.contains(name))
                .toList();
    }

    @Override
    public boolean isThisMember(String nameOrLabel) {
        return self.equals(nameOrLabel) || labels.hasLabel(nameOrLabel);
    }

    @Override
    public GroupContact contact() {
        return contactState.get();
    }
}
