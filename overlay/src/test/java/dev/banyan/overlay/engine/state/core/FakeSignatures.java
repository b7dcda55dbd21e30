package dev.banyan.overlay.engine.state.core;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Signatures that anyone could forge, which the test verifies when it chooses. */
final class FakeSignatures implements StateSignatures {
    static final long NOW_MILLIS = 1_800_000_000_000L;

    final List<String> rejected = new ArrayList<>();
    final Set<String> untrusted = new TreeSet<>();
    long nowMillis = NOW_MILLIS;
    int signedCount;
    int verifiedCount;

    private List<Entry> pending = List.of();

    static Value text(String text) {
        return new Value(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String digest(Entry entry) {
        return "<" + entry.digest() + ":" + entry.value().hashCode() + ">";
    }

    static Seal seal(List<Entry> own) {
        String digests =
                String.join("", own.stream().map(FakeSignatures::digest).toList());
        return new Seal(text("certificate of " + own.get(0).owner()), text(digests), text("signature"));
    }

    /** Completes the running verification, and returns whether there was one. */
    boolean complete(StateCore core, long now) {
        List<Entry> entries = pending;
        pending = List.of();
        if (!entries.isEmpty()) {
            core.verified(now, entries.stream().map(this::check).toList());
        }
        return !entries.isEmpty();
    }

    private boolean check(Entry entry) {
        Seal seal = entry.seal().orElseThrow();
        verifiedCount++;
        boolean valid = !untrusted.contains(entry.owner())
                && seal.certificates().equals(text("certificate of " + entry.owner()))
                && new String(seal.digests().bytes(), StandardCharsets.UTF_8).contains(digest(entry));
        if (!valid) {
            rejected.add(entry.owner());
        }
        return valid;
    }

    @Override
    public long nowMillis() {
        return nowMillis;
    }

    @Override
    public Seal sign(List<Entry> own) {
        signedCount++;
        return seal(own);
    }

    @Override
    public void verify(List<Entry> signed) {
        pending = signed;
    }

    @Override
    public void rejectedUnsigned(Entry entry) {
        rejected.add(entry.owner());
    }

    @Override
    public void rejected(String owner, String reason) {
        rejected.add(owner);
    }
}
