package dev.banyan.overlay.deploy.core;

import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/**
 * A compact set of member names, as 32-bit hashes. With {@link #SIZE_MAX} names, the false-positive rate is 1 in 4 million.
 *
 * @param hashes sorted
 */
public record MemberHashes(List<Integer> hashes) {
    /** The maximum number of names in a rollout wave's set, so that the set fits into a replicated record. */
    public static final int SIZE_MAX = 1024;

    public static final MemberHashes NONE = new MemberHashes(List.of());

    public MemberHashes {
        hashes = hashes.stream().sorted().toList();
    }

    /** Creates a set. The salt makes collisions differ between sets. */
    public static MemberHashes of(String salt, Collection<String> members) {
        return new MemberHashes(
                members.stream().map(member -> hash(salt, member)).toList());
    }

    /** Whether the set contains the member. The salt must be the one with which the set was created. */
    public boolean contains(String salt, String member) {
        return !hashes.isEmpty() && Collections.binarySearch(hashes, hash(salt, member)) >= 0;
    }

    private static int hash(String salt, String member) {
        return ByteBuffer.wrap(Sha256.create()
                        .digest(new FieldWriter().text(salt).text(member).toBytes()))
                .getInt();
    }
}
