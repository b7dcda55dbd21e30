package dev.banyan.server.identity.ca;

import dev.banyan.overlay.net.security.CertificateChain;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.NameConstraintValidatorException;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PKIXNameConstraintValidator;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;

/** Checks a CA and its certificates against RFC 5280, because the JDK ignores the extensions of a trust anchor. */
final class CaChecks {
    private static final int KEY_CERT_SIGN_BIT = 5;

    private CaChecks() {}

    /**
     * Requires a CA that may sign certificates (RFC 5280, 4.2.1.3 and 4.2.1.9). A version 1 root has no extensions, and
     * is accepted.
     */
    static void requireCa(X509Certificate ca) throws IOException {
        if (ca.getBasicConstraints() < 0 && !(ca.getVersion() == 1 && CertificateChain.hasIssued(ca, ca))) {
            throw unusable(ca, "its basic constraints lack CA:TRUE; use a CA certificate");
        }
        boolean[] usage = ca.getKeyUsage();
        if (usage != null && !usage[KEY_CERT_SIGN_BIT]) {
            throw unusable(ca, "its key usage lacks keyCertSign; use a CA certificate that has it");
        }
    }

    /** Throws unless {@code issued} verifies against the CA and satisfies the CA's name constraints. */
    static void requireValidUnder(X509Certificate ca, X509Certificate issued) throws IOException {
        requireCa(ca);
        if (ca.getNotAfter().toInstant().isBefore(issued.getNotBefore().toInstant())) {
            throw unusable(ca, "it expired at " + ca.getNotAfter().toInstant() + "; rotate the CA");
        }
        try {
            PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(ca, null)));
            parameters.setRevocationEnabled(false);
            parameters.setDate(issued.getNotBefore());
            CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(List.of(issued)), parameters);
            requirePermittedNames(new JcaX509CertificateHolder(ca), new JcaX509CertificateHolder(issued));
        } catch (GeneralSecurityException e) {
            throw unusable(ca, "the result does not verify (" + e.getMessage() + "); use another CA");
        } catch (NameConstraintValidatorException e) {
            throw unusable(
                    ca,
                    "its name constraints exclude "
                            + issued.getSubjectX500Principal().getName() + "; use another node name or CA");
        }
    }

    /** Enforces the CA's name constraints (RFC 5280, 4.2.1.10). */
    private static void requirePermittedNames(JcaX509CertificateHolder ca, JcaX509CertificateHolder issued)
            throws NameConstraintValidatorException {
        Extension extension = ca.getExtension(Extension.nameConstraints);
        if (extension == null) {
            return;
        }
        NameConstraints constraints = NameConstraints.getInstance(extension.getParsedValue());
        PKIXNameConstraintValidator validator = new PKIXNameConstraintValidator();
        if (constraints.getPermittedSubtrees() != null) {
            validator.intersectPermittedSubtree(constraints.getPermittedSubtrees());
        }
        if (constraints.getExcludedSubtrees() != null) {
            List.of(constraints.getExcludedSubtrees()).forEach(validator::addExcludedSubtree);
        }
        List<GeneralName> names = new ArrayList<>(List.of(new GeneralName(issued.getSubject())));
        GeneralNames alternativeNames =
                GeneralNames.fromExtensions(issued.getExtensions(), Extension.subjectAlternativeName);
        if (alternativeNames != null) {
            names.addAll(List.of(alternativeNames.getNames()));
        }
        for (GeneralName name : names) {
            validator.checkPermitted(name);
            validator.checkExcluded(name);
        }
    }

    private static IOException unusable(X509Certificate ca, String reason) {
        return new IOException("cannot issue a certificate with "
                + ca.getSubjectX500Principal().getName() + ": " + reason);
    }
}
