package dev.banyan.overlay.group.enrol;

import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.net.security.Certificates;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The certificate issuer's response to an {@link EnrolRequest}. */
public sealed interface EnrolResponse {
    /**
     * The request was granted.
     *
     * @param chain the node's certificate, then any intermediate CAs
     * @param trusted the CAs that the issuer's node trusts
     * @param seedNodes control addresses for a core node
     * @param edgeSeeds link addresses for an edge node
     * @param issuerTime the time on the issuer's clock, by which the node detects clock skew
     * @param deployers the default of {@code banyan.deploy.from}, as specified by the request's token
     */
    record Granted(
            List<X509Certificate> chain,
            List<X509Certificate> trusted,
            String cluster,
            List<String> seedNodes,
            List<String> edgeSeeds,
            Instant issuerTime,
            List<String> deployers)
            implements EnrolResponse {
        public Granted {
            if (chain.isEmpty() || trusted.isEmpty()) {
                throw new IllegalArgumentException("a grant needs a certificate and a CA");
            }
        }

        /** Verifies the certificate against the CAs that came with it, because issuers of earlier releases do not check this. */
        void requireAnchored() throws IOException {
            if (!Certificates.isAnchored(chain, trusted)) {
                throw new IOException(
                        "the issued certificate does not verify against the issuer's CA; upgrade the issuer");
            }
        }
    }

    /** A refusal, with the reason and the next step for the operator. */
    record Refused(Cause cause, String text) implements EnrolResponse {}

    /** The kind of refusal. The constants' names are part of the wire format. */
    enum Cause {
        /** The same request will be refused again. */
        DENIED,
        /** The same token may work with another name. */
        NAME_TAKEN,
        /** The same request may succeed later. */
        RETRY
    }

    default byte[] encode() {
        FieldWriter out = new FieldWriter();
        switch (this) {
            case Granted granted -> {
                BiConsumer<FieldWriter, X509Certificate> certificateWriter =
                        (fields, one) -> fields.bytes(Certificates.encode(one));
                out.flag(true)
                        .list(granted.chain(), certificateWriter)
                        .list(granted.trusted(), certificateWriter)
                        .text(granted.cluster())
                        .texts(granted.seedNodes())
                        .texts(granted.edgeSeeds())
                        .number(granted.issuerTime().toEpochMilli())
                        .texts(granted.deployers());
            }
            case Refused refused -> out.flag(false).text(refused.cause().name()).text(refused.text());
        }
        return out.toBytes();
    }

    /** Parses the result of {@link #encode}, or throws {@link IllegalArgumentException}. */
    static EnrolResponse decode(byte[] bytes) {
        FieldReader in = new FieldReader(bytes);
        Function<FieldReader, X509Certificate> certificateReader = fields -> Certificates.decode(fields.bytes());
        int listSizeMax = 1024;
        return in.flag()
                ? new Granted(
                        in.list(listSizeMax, certificateReader),
                        in.list(listSizeMax, certificateReader),
                        in.text(),
                        in.texts(listSizeMax),
                        in.texts(listSizeMax),
                        Instant.ofEpochMilli(in.number()),
                        in.hasMore() ? in.texts(listSizeMax) : List.of())
                : new Refused(Cause.valueOf(in.text()), in.text());
    }
}
