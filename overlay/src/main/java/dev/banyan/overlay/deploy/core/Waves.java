package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.stream.Stream;

/**
 * The waves of a rollout so far. A wave is a batch of members that may switch to the new version together.
 *
 * @param count the number of waves that have started
 * @param sizes the sizes of the last {@value #SIZES_MAX} waves, oldest first
 * @param open the members of the last wave, or none if {@code forEveryone} is set or the wave has been closed
 * @param forEveryone whether the last wave admits all targets
 * @param promoted whether the canary stage is over
 * @param limit the number of members that may switch at once without being admitted by a wave; 0 for no limit
 */
public record Waves(
        int count, List<Integer> sizes, MemberHashes open, boolean forEveryone, boolean promoted, int limit) {
    public static final int SIZES_MAX = 50;

    public Waves {
        sizes = List.copyOf(sizes);
    }

    public static Waves none(int limit) {
        return new Waves(0, List.of(), MemberHashes.NONE, false, false, limit);
    }

    Waves withNextWave(String salt, List<String> members, boolean nextForEveryone, int nextLimit) {
        List<Integer> all = Stream.concat(sizes.stream(), Stream.of(members.size()))
                .skip(sizes.size() == SIZES_MAX ? 1 : 0)
                .toList();
        return new Waves(
                count + 1,
                all,
                nextForEveryone ? MemberHashes.NONE : MemberHashes.of(salt, members),
                nextForEveryone,
                promoted,
                nextLimit);
    }

    Waves closed() {
        return new Waves(count, sizes, MemberHashes.NONE, false, promoted, limit);
    }

    Waves withoutLimit() {
        return new Waves(count, sizes, open, forEveryone, promoted, 0);
    }

    Waves afterPromotion() {
        return new Waves(count, sizes, open, forEveryone, true, limit);
    }
}
