package dev.banyan.overlay.files.fetch.origin.core;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * The length and identity of content, as far as a response proves them. Holds no secrets.
 *
 * @param length of the whole content in bytes; empty if the origin does not state it
 * @param identity identifies the bytes; empty if nothing in the response does
 * @param restriction why the content must not be cached or given to other clients; empty if it may be. Always present if length or identity is
 *     empty
 * @param formerKey the cache key that earlier Banyan versions derive from the same response; empty if it equals the current key
 */
public record Representation(
        OptionalLong length, Optional<Identity> identity, Optional<String> restriction, Optional<String> formerKey) {
    /** The {@code restriction} of content that could be shared if its length were known. */
    static final String UNKNOWN_LENGTH = "the origin does not state its length";

    /** Identifies content, in combination with its length. */
    public sealed interface Identity {}

    /** The digest that the client requires or a trusted hub states: {@code sha256:} and 64 hexadecimal digits. */
    public record ByDigest(String digest) implements Identity {}

    /**
     * A strong validator, and what it applies to.
     *
     * @param address the requested URL without secrets, as {@link SharingRules#address} gives it
     * @param variant a hash of the redirect target and of the request headers that select the content; empty if there are none
     */
    public record ByValidator(String address, Validator validator, String variant) implements Identity {}

    public Representation(OptionalLong length, Optional<Identity> identity, Optional<String> restriction) {
        this(length, identity, restriction, Optional.empty());
    }

    /** Returns an unrestricted copy with another identity; its former key is this one's key. Needs a known length. */
    public Representation withIdentity(Identity other) {
        return new Representation(length, Optional.of(other), Optional.empty(), cacheKey());
    }

    /** The digest that the content must have; empty unless the identity is a {@link ByDigest}. */
    public Optional<String> digest() {
        return identity.filter(ByDigest.class::isInstance).map(known -> ((ByDigest) known).digest());
    }

    Optional<Validator> validator() {
        return identity.filter(ByValidator.class::isInstance).map(known -> ((ByValidator) known).validator());
    }

    /** A text that is equal only for equal bytes; empty if nothing identifies them. */
    public Optional<String> contentId() {
        return identity.map(known -> known instanceof ByValidator byValidator
                ? CacheKeys.of(byValidator, length.orElse(-1))
                : ((ByDigest) known).digest());
    }

    /** The name of the content in caches and between members; empty if it must not be shared. */
    public Optional<String> cacheKey() {
        return restriction.isPresent() ? Optional.empty() : contentId();
    }

    /** The cache key of content that lacks only a length, and can be shared once it is complete; otherwise empty. */
    public Optional<String> unsizedCacheKey() {
        return restriction
                .filter(UNKNOWN_LENGTH::equals)
                .flatMap(_ -> contentId())
                .map(CacheKeys.UNSIZED_PREFIX::concat);
    }

    /** Whether both provably have the same bytes, so that their parts may be combined (RFC 9110, 15.3.7.3). */
    public boolean isSameAs(Representation other) {
        boolean lengthsAgree = length.isEmpty() || other.length.isEmpty() || length.equals(other.length);
        return identity.isPresent() && identity.equals(other.identity) && lengthsAgree;
    }
}
