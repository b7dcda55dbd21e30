package dev.banyan.server.ca;

import dev.banyan.overlay.security.CertificateChain;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A CA that signs node certificates. Generated keys use the curve P-256, which both TLS providers support.
 *
 * @param key the CA's private key
 * @param certificate the CA's certificate
 */
record CertificateAuthority(PrivateKey key, X509Certificate certificate) {
    /** Certificates are backdated, for machines whose clocks are behind. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofHours(1);

    private static final String CURVE = "secp256r1";
    private static final int SERIAL_BITS = 127;
    private static final int MARK_BITS = 32;
    /** RFC 5280, ub-common-name. */
    private static final int COMMON_NAME_MAX = 64;

    private static final String LABEL = "[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?";
    private static final Pattern DNS_NAME = Pattern.compile(LABEL + "(\\." + LABEL + ")*");

    /** A node's certificate and its private key. */
    record Issued(PrivateKey key, X509Certificate certificate) {}

    /**
     * Creates a CA that can sign node certificates but no intermediate CAs.
     *
     * @param cluster part of the subject; a random suffix distinguishes CAs of one cluster, since two are trusted
     *     during a rotation
     */
    static CertificateAuthority create(String cluster, Duration lifetime, Instant now) {
        SecureRandom random = new SecureRandom();
        X500Name name = name(cluster, " authority " + new BigInteger(MARK_BITS, random).toString(16));
        KeyPair keys = keys();
        try {
            X509v3CertificateBuilder builder = builder(name, name, keys.getPublic(), now, now.plus(lifetime), random)
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            return new CertificateAuthority(keys.getPrivate(), signed(builder, keys.getPrivate()));
        } catch (GeneralSecurityException | OperatorCreationException | CertIOException e) {
            throw new IllegalStateException("this JVM cannot create certificates", e);
        }
    }

    /**
     * Issues a key and a certificate for server and client authentication. It expires no later than the CA's.
     *
     * @param node becomes a DNS subject alternative name; a name that is not valid in DNS, such as one with an
     *     underscore, is only the common name
     */
    Issued issue(String node, Duration lifetime, Instant now) {
        Instant end = now.plus(lifetime);
        Instant ownEnd = certificate.getNotAfter().toInstant();
        KeyPair keys = keys();
        try {
            JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
            X500Name issuer = new JcaX509CertificateHolder(certificate).getSubject();
            X509v3CertificateBuilder builder = builder(
                            issuer,
                            name(node, ""),
                            keys.getPublic(),
                            now,
                            end.isBefore(ownEnd) ? end : ownEnd,
                            new SecureRandom())
                    .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(new KeyPurposeId[] {
                        KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
                    }))
                    .addExtension(
                            Extension.authorityKeyIdentifier,
                            false,
                            identifiers.createAuthorityKeyIdentifier(certificate.getPublicKey()));
            if (DNS_NAME.matcher(node).matches() || node.length() > COMMON_NAME_MAX) {
                builder.addExtension(
                        Extension.subjectAlternativeName,
                        false,
                        new GeneralNames(new GeneralName(GeneralName.dNSName, node)));
            }
            return new Issued(keys.getPrivate(), signed(builder, key));
        } catch (GeneralSecurityException | OperatorCreationException | CertIOException e) {
            throw new IllegalStateException("this JVM cannot create certificates", e);
        }
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer, X500Name subject, PublicKey key, Instant now, Instant end, SecureRandom random)
            throws GeneralSecurityException, CertIOException {
        return new JcaX509v3CertificateBuilder(
                        issuer,
                        new BigInteger(SERIAL_BITS, random).add(BigInteger.ONE),
                        Date.from(now.minus(CLOCK_TOLERANCE)),
                        Date.from(end),
                        subject,
                        key)
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    }

    private static X509Certificate signed(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException, OperatorCreationException {
        String jdk = CertificateChain.signatureBy(key);
        String signature = jdk.equals("EdDSA") ? "Ed25519" : jdk;
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder(signature).build(key)));
    }

    /** Shortens the stem if the common name would be too long. */
    private static X500Name name(String stem, String suffix) {
        String commonName = stem.substring(0, Math.min(stem.length(), COMMON_NAME_MAX - suffix.length())) + suffix;
        return new X500NameBuilder(BCStyle.INSTANCE)
                .addRDN(BCStyle.CN, commonName)
                .build();
    }

    private static KeyPair keys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec(CURVE));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support the curve " + CURVE, e);
        }
    }
}
