package dev.banyan.server.access;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import java.io.IOException;
import java.text.ParseException;

/** Signs and verifies the tokens of sessions. A token carries its whole session, so the node stores no sessions. Thread-safe. */
final class SessionTokens {
    /** The digit is the version of the format. */
    private static final String PREFIX = "banyan-session1.";

    private final byte[] key;

    record Content(String grant, String grantId, String subject, String job, long expiresMillis) {}

    SessionTokens(byte[] key) {
        this.key = key.clone();
    }

    static boolean isSession(String token) {
        return token.startsWith(PREFIX);
    }

    String sign(Caller caller) {
        Grant grant = caller.grant();
        Content content = new Content(grant.name(), grant.id(), caller.subject(), caller.job(), caller.expiresMillis());
        try {
            JWSObject signed =
                    new JWSObject(new JWSHeader(JWSAlgorithm.HS256), new Payload(JSON.writeValueAsBytes(content)));
            signed.sign(new MACSigner(key));
            return PREFIX + signed.serialize();
        } catch (JOSEException | IOException e) {
            throw new IllegalStateException("cannot sign a session", e);
        }
    }

    /** Returns the content, or throws an {@link UnauthenticatedException}. Does not check the expiry time. */
    Content verify(String token) {
        try {
            JWSObject signed = JWSObject.parse(token.substring(PREFIX.length()));
            if (signed.getHeader().getAlgorithm().equals(JWSAlgorithm.HS256) && signed.verify(new MACVerifier(key))) {
                return JSON.readValue(signed.getPayload().toBytes(), Content.class);
            }
        } catch (ParseException | JOSEException | IOException | RuntimeException e) {
            // Reported below, without the cause, which may quote the token.
        }
        throw new UnauthenticatedException(null, "the session is not valid on this node; obtain a new one");
    }
}
