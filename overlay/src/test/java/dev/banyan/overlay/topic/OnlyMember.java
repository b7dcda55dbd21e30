package dev.banyan.overlay.topic;

import java.util.List;

/** The member "a" with the label role=web. Publishers may name anybody. */
final class OnlyMember implements RecipientResolver {
    static final RecipientResolver A = new OnlyMember();

    @Override
    public List<String> resolve(List<String> namesAndLabels) {
        return namesAndLabels;
    }

    @Override
    public boolean isThisMember(String nameOrLabel) {
        return nameOrLabel.equals("a") || nameOrLabel.equals("role=web");
    }
}
