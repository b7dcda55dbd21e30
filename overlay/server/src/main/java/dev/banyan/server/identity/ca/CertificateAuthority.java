package dev.banyan.server.identity.ca;

import dev.banyan.overlay.net.security.CertificateChain;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.overlay.net.security.Signer;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/**
 * A CA that signs node certificates.
 *
 * @param signer its key, its certificate, and any CAs above it
 */
public record CertificateAuthority(Signer signer) {
    /** Certificates are backdated by up to this time, for machines whose clocks are behind; see {@link #validFrom}. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofHours(1);

    private static final int BACKDATE_LIFETIME_DIVISOR = 10;
    private static final int SERIAL_BITS = 127;
    private static final int NAME_SUFFIX_BITS = 32;

    /** RFC 5280, ub-common-name. */
    private static final int COMMON_NAME_MAX = 64;

    private static final String DNS_LABEL = "[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?";
    private static final Pattern DNS_NAME = Pattern.compile(DNS_LABEL + "(\\." + DNS_LABEL + ")*");

    /**
     * The subject of a node certificate.
     *
     * @param node becomes a DNS subject alternative name; a name that is not valid in DNS, such as one with an
     *     underscore, appears only as the common name
     * @param edge whether the certificate is restricted to the edge role
     */
    public record Subject(String node, PublicKey key, boolean edge) {}

    /** Adds the extensions of one kind of certificate. */
    private interface Extensions {
        void addTo(X509v3CertificateBuilder builder) throws CertIOException, GeneralSecurityException;
    }

    /**
     * Creates a CA that can sign node certificates but no intermediate CAs.
     *
     * @param cluster part of the subject; a random suffix distinguishes CAs of one cluster, since two are trusted during a rotation
     */
    public static CertificateAuthority create(String cluster, Duration lifetime, Instant now) {
        X500Name name = subjectNameBuilder(
                        cluster, " authority " + new BigInteger(NAME_SUFFIX_BITS, new SecureRandom()).toString(16))
                .build();
        return new CertificateAuthority(selfSigned(
                name,
                lifetime,
                now,
                builder -> builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                        .addExtension(
                                Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))));
    }

    /** Creates a key for a TLS server whose clients pin the key. Its certificate is self-signed, so no node accepts it. */
    public static Signer createPinnedKey(String name, Duration lifetime, Instant now) {
        return selfSigned(
                subjectNameBuilder(name, "").build(),
                lifetime,
                now,
                builder -> builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature)));
    }

    private static Signer selfSigned(X500Name name, Duration lifetime, Instant now, Extensions extensions) {
        KeyPair keys = Certificates.newKeyPair();
        X509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                name,
                randomSerial(),
                Date.from(now.minus(CLOCK_TOLERANCE)),
                Date.from(now.plus(lifetime)),
                name,
                keys.getPublic());
        return new Signer(keys.getPrivate(), List.of(sign(builder, keys.getPublic(), extensions, keys.getPrivate())));
    }

    public X509Certificate certificate() {
        return signer.certificate();
    }

    /**
     * Returns a new certificate's start of validity. It is backdated by at most a tenth of the lifetime, and is after
     * the cutoff of every revocation, even if that puts it in the future.
     */
    public static Instant validFrom(Instant now, Duration lifetime, List<Revocation> revocations) {
        Instant backdated =
                now.minus(Collections.min(List.of(CLOCK_TOLERANCE, lifetime.dividedBy(BACKDATE_LIFETIME_DIVISOR))));
        return revocations.stream()
                .map(revocation -> revocation.cutoff().plusSeconds(1))
                .reduce(backdated, BinaryOperator.maxBy(Comparator.naturalOrder()))
                .truncatedTo(ChronoUnit.SECONDS);
    }

    /**
     * Issues a certificate for server and client authentication. It expires no later than the CA's.
     *
     * @return the certificate, then the intermediate CAs
     * @throws IOException if the certificate would be invalid under this CA; the message is meant for the user
     */
    public List<X509Certificate> issue(Subject subject, Instant from, Instant until) throws IOException {
        String node = subject.node();
        if (!DNS_NAME.matcher(node).matches() && node.length() > COMMON_NAME_MAX) {
            throw new IOException("a node name with more than " + COMMON_NAME_MAX
                    + " characters must be a valid DNS name, was '" + node + "'");
        }
        return renew(subject, from, until);
    }

    /** Like {@link #issue}, but without validating the name, so that a node keeps an invalid name that an earlier release accepted. */
    public List<X509Certificate> renew(Subject subject, Instant from, Instant until) throws IOException {
        String node = subject.node();
        X500NameBuilder name = subjectNameBuilder(node, "");
        if (subject.edge()) {
            name.addRDN(BCStyle.OU, Certificates.EDGE_UNIT);
        }
        Date end = Collections.min(List.of(Date.from(until), certificate().getNotAfter()));
        List<GeneralName> names = DNS_NAME.matcher(node).matches() || node.length() > COMMON_NAME_MAX
                ? List.of(new GeneralName(GeneralName.dNSName, node))
                : List.of();
        X509Certificate issued = issueLeaf(
                name.build(),
                names,
                subject.key(),
                from,
                end,
                KeyPurposeId.id_kp_serverAuth,
                KeyPurposeId.id_kp_clientAuth);
        CaChecks.requireValidUnder(certificate(), issued);
        return Stream.concat(
                        Stream.of(issued), signer.chain().stream().filter(ca -> !CertificateChain.hasIssued(ca, ca)))
                .toList();
    }

    /**
     * Issues a certificate for a TLS server. Never call this on a cluster's CA: the holder could use any of the host
     * names as a node name.
     *
     * @param hosts host names and IP addresses, in addition to the node's name
     */
    public X509Certificate issueForHosts(String node, List<String> hosts, PublicKey key, Instant from, Instant until) {
        List<GeneralName> names = Stream.concat(
                        Stream.of(new GeneralName(GeneralName.dNSName, node)),
                        hosts.stream()
                                .map(host -> new GeneralName(
                                        IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host)))
                .distinct()
                .toList();
        return issueLeaf(
                subjectNameBuilder(node, "").build(),
                names,
                key,
                from,
                Date.from(until),
                KeyPurposeId.id_kp_serverAuth);
    }

    private X509Certificate issueLeaf(
            X500Name name, List<GeneralName> names, PublicKey key, Instant from, Date end, KeyPurposeId... purposes) {
        Extensions extensions = builder -> {
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                    .addExtension(Extension.authorityKeyIdentifier, false, authorityKeyIdentifier());
            if (!names.isEmpty()) {
                builder.addExtension(
                        Extension.subjectAlternativeName, false, new GeneralNames(names.toArray(GeneralName[]::new)));
            }
        };
        X509v3CertificateBuilder builder =
                new JcaX509v3CertificateBuilder(certificate(), randomSerial(), Date.from(from), end, name, key);
        return sign(builder, key, extensions, signer.key());
    }

    /** Copies the CA's subject key identifier, as RFC 5280, 4.2.1.2 requires. Computes an identifier only if the CA has none. */
    private AuthorityKeyIdentifier authorityKeyIdentifier() throws GeneralSecurityException {
        SubjectKeyIdentifier own =
                SubjectKeyIdentifier.fromExtensions(new JcaX509CertificateHolder(certificate()).getExtensions());
        return own == null
                ? new JcaX509ExtensionUtils()
                        .createAuthorityKeyIdentifier(certificate().getPublicKey())
                : new AuthorityKeyIdentifier(own.getKeyIdentifier());
    }

    private static BigInteger randomSerial() {
        return new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE);
    }

    private static X509Certificate sign(
            X509v3CertificateBuilder builder, PublicKey subjectKey, Extensions extensions, PrivateKey signingKey) {
        String algorithm = CertificateChain.signatureAlgorithm(signingKey);
        try {
            builder.addExtension(
                    Extension.subjectKeyIdentifier,
                    false,
                    new JcaX509ExtensionUtils().createSubjectKeyIdentifier(subjectKey));
            extensions.addTo(builder);
            return new JcaX509CertificateConverter()
                    .getCertificate(
                            builder.build(new JcaContentSignerBuilder(algorithm.equals("EdDSA") ? "Ed25519" : algorithm)
                                    .build(signingKey)));
        } catch (GeneralSecurityException | OperatorCreationException | CertIOException e) {
            throw new IllegalStateException("this JVM cannot create certificates", e);
        }
    }

    /** Builds a subject whose common name is {@code stem + suffix}. Truncates the stem if the name would be too long. */
    private static X500NameBuilder subjectNameBuilder(String stem, String suffix) {
        return new X500NameBuilder(BCStyle.INSTANCE)
                .addRDN(
                        BCStyle.CN,
                        stem.substring(0, Math.min(stem.length(), COMMON_NAME_MAX - suffix.length())) + suffix);
    }
}
