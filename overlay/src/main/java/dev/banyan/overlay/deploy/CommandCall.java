package dev.banyan.overlay.deploy;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.deploy.core.Attribution;
import dev.banyan.overlay.deploy.core.Commands;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Intent;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.Selectors;
import dev.banyan.overlay.deploy.records.DeploymentKey;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * One command on a deployment, and the restrictions of the client that has sent it. The checks throw {@link OutsideLimitException}.
 *
 * @param requestId becomes the ID of the generation, if the command adds one; the same in each retry
 * @param limit the selector of the members that the command may affect; empty for all
 * @param expected the beginning of the {@link #stateOf state} that the client has seen; empty for any
 */
record CommandCall(
        DeploymentKey key, String requestId, boolean isRemote, String limit, Attribution attribution, String expected) {
    private static final SecureRandom RANDOM = new SecureRandom();

    /** @param verb the command's name; gives commands with the same {@link Requester#requestKey} different IDs */
    static CommandCall of(DeploymentKey key, String verb, Optional<Requester> requester, String expected) {
        String random = HexFormat.of().toHexDigits(RANDOM.nextLong());
        return requester
                .map(client -> new CommandCall(
                        key,
                        client.requestKey().isEmpty() ? random : deriveRequestId(key, verb, client),
                        true,
                        client.limit().map(Selector::toString).orElse(""),
                        new Attribution(client.subject(), client.job()),
                        expected))
                .orElseGet(() -> new CommandCall(key, random, false, "", Attribution.NONE, expected));
    }

    private static String deriveRequestId(DeploymentKey key, String verb, Requester client) {
        byte[] request = new FieldWriter()
                .text(key.encoded())
                .text(verb)
                .text(client.subject())
                .text(client.requestKey())
                .toBytes();
        return HexFormat.of().formatHex(Sha256.create().digest(request), 0, Long.BYTES);
    }

    /** Identifies what an operator decides on: the generation, its attempt and its phase, but not the current wave. */
    static String stateOf(Generation head) {
        return head.token() + "." + head.phase();
    }

    /** Throws {@link OverlayException} if the deployment is no longer in the state that the client has seen. */
    void requireExpected(Ledger ledger) {
        // First, so that a client cannot learn the state of a deployment beyond its limit by guessing.
        ledger.head().filter(_ -> !expected.isEmpty()).ifPresent(this::requireWithinLimit);
        if (!ledger.head().map(CommandCall::stateOf).orElse("").startsWith(expected)) {
            throw new OverlayException(
                    key + " has changed since it was displayed, so nothing was done; check its state and decide again");
        }
    }

    Commands.Stamp stamp(String message) {
        return new Commands.Stamp(requestId, System.currentTimeMillis(), message);
    }

    String restrictToLimit(String selector) {
        if (Selectors.areDisjoint(selector, limit) && !limit.isEmpty()) {
            throw new OutsideLimitException("the selector " + selector + " excludes the permitted members (" + limit
                    + "); change or omit --where");
        }
        return Selectors.implies(selector, limit) ? selector : Selectors.intersection(limit, selector);
    }

    /**
     * Checks that a generation concerns only permitted members. Replacing a generation that concerns other members
     * would change their desired state too.
     */
    void requireWithinLimit(Generation generation) {
        for (String selector :
                List.of(generation.selector(), generation.intent().scope())) {
            if (!Selectors.implies(selector, limit)) {
                throw new OutsideLimitException(key + " is deployed to " + Selectors.displayText(selector)
                        + ", but this client may only affect " + limit
                        + "; use another environment, or have an administrator deploy it once with --where " + limit);
            }
        }
    }

    /**
     * Checks a remote command's result against the limit. A new generation first gets the client's attribution and has
     * its selectors restricted, because a rollback or abort restores an earlier selector, which may be wider.
     */
    Generation applyRequester(Ledger before, Generation result) {
        Intent intent = result.intent();
        if (!isRemote) {
            return result;
        }
        Generation restricted = before.find(result.id()).isPresent()
                ? result
                : new Generation(
                        intent.withSelectors(
                                        restrictToLimit(intent.selector()), restrictToLimit(intent.stableSelector()))
                                .with(attribution),
                        result.progress());
        requireWithinLimit(restricted);
        return restricted;
    }
}
