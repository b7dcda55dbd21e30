package dev.banyan.server.identity.ca;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.group.enrol.EnrolResponse;
import dev.banyan.overlay.group.enrol.IdentityDirectory;
import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.PemFile;
import dev.banyan.overlay.net.security.SecretFiles;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Issues certificates with CAs that other tools have created. */
class ForeignCaTest {
    private static final X500Name NAME = new X500Name("CN=own");
    private static final Duration DAY = Duration.ofDays(1);

    @TempDir
    Path directory;

    private final Instant now = Instant.now();
    private final KeyPair keys = Certificates.newKeyPair();

    @Test
    void theAuthorityKeyIdentifierIsThatOfTheCa() throws Exception {
        byte[] identifier = {1, 2, 3};
        X509Certificate root = root(
                isCa(true),
                Extension.create(Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(identifier)));
        List<X509Certificate> chain = issue(store(root), "a", now);

        assertThat(AuthorityKeyIdentifier.fromExtensions(new JcaX509CertificateHolder(chain.get(0)).getExtensions()))
                .isEqualTo(new AuthorityKeyIdentifier(identifier));
        assertThat(Certificates.isAnchored(chain, List.of(root))).isTrue();
    }

    @Test
    void aCertificateThatMayNotSignIsNeitherUsedNorAdopted() throws Exception {
        Extension usage = Extension.create(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        assertRefused(store(root(isCa(false))), "a", now, "CA:TRUE");
        assertRefused(store(root(usage)), "a", now, "CA:TRUE");
        CaDirectory ca = store(root(isCa(true), usage));
        assertRefused(ca, "a", now, "keyCertSign");

        assertThatThrownBy(() -> ca.copyTo(new CaDirectory(directory.resolve("copy"))))
                .hasMessageContaining("keyCertSign");
        assertThat(directory.resolve("copy")).doesNotExist();
    }

    @Test
    void aCaIssuesOnlyWhileItIsValid() throws Exception {
        CaDirectory ca = store(root(isCa(true)));
        assertRefused(ca, "a", now.minus(DAY), "not valid before");
        Instant late = now.plus(DAY).plus(DAY);
        assertThatThrownBy(() -> ca.read()
                        .issue(new CertificateAuthority.Subject("a", keys.getPublic(), false), late, late.plus(DAY)))
                .hasMessageContaining("expired at");
    }

    @Test
    void nameConstraintsApply() throws Exception {
        NameConstraints constraints = new NameConstraints(subtree("example.org"), subtree("db.example.org"));
        CaDirectory ca = store(root(isCa(true), Extension.create(Extension.nameConstraints, true, constraints)));
        assertRefused(ca, "a.example.com", now, "name constraints");
        assertRefused(ca, "a.db.example.org", now, "name constraints");
        assertThat(issue(ca, "a.example.org", now)).hasSize(1);
    }

    @Test
    void aLongNameMustBeADnsNameUnlessItIsRenewed() throws Exception {
        CaDirectory ca = store(root(isCa(true)));
        String name = "a_.".repeat(22) + "a";
        assertRefused(ca, name, now, "valid DNS name");
        CertificateAuthority.Subject subject = new CertificateAuthority.Subject(name, keys.getPublic(), false);
        assertThat(CertificateNames.of(
                        ca.read().renew(subject, now, now.plus(DAY)).get(0)))
                .containsExactly(name);
    }

    @Test
    void aRolloverCertificateStaysInTheChainAndANamesakeDoesNot() throws Exception {
        KeyPair former = Certificates.newKeyPair();
        KeyPair other = Certificates.newKeyPair();
        X509Certificate root = certificate(former, former, isCa(true));
        X509Certificate rollover = certificate(keys, former, isCa(true));
        CaDirectory ca = store(certificate(other, other, isCa(true)), root, rollover);
        List<X509Certificate> chain = issue(ca, "a", now);

        assertThat(ca.read().signer().chain()).containsExactly(rollover, root);
        assertThat(chain).hasSize(2).endsWith(rollover);
        assertThat(Certificates.isAnchored(chain, List.of(root))).isTrue();
    }

    @Test
    void aNodeStoresNoCertificateThatDoesNotVerify() throws Exception {
        KeyPair other = Certificates.newKeyPair();
        EnrolResponse.Granted granted = new EnrolResponse.Granted(
                issue(store(root(isCa(true))), "a", now),
                List.of(certificate(other, other, isCa(true))),
                "banyan",
                List.of(),
                List.of(),
                now,
                List.of());
        Path state = directory.resolve("state");

        assertThatThrownBy(() -> IdentityDirectory.in(state).store("a", granted, null, null))
                .hasMessageContaining("does not verify");
        assertThat(state).doesNotExist();
    }

    private void assertRefused(CaDirectory ca, String node, Instant at, String reason) {
        assertThatThrownBy(() -> issue(ca, node, at))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(reason);
        assertThat(directory.resolve(node)).doesNotExist();
    }

    private List<X509Certificate> issue(CaDirectory ca, String node, Instant at) throws IOException {
        CaDirectory.Request request = new CaDirectory.Request(node, DAY, directory.resolve(node), List.of(), false);
        return PemFile.readCertificates(ca.issue(request, at).files().certificate());
    }

    private CaDirectory store(X509Certificate... certificates) throws IOException {
        SecretFiles.write(SecretFiles.Content.of(directory.resolve("ca.key"), keys.getPrivate()));
        SecretFiles.write(SecretFiles.Content.of(directory.resolve("ca.pem"), List.of(certificates)));
        return new CaDirectory(directory);
    }

    private static GeneralSubtree[] subtree(String domain) {
        return new GeneralSubtree[] {new GeneralSubtree(new GeneralName(GeneralName.dNSName, domain))};
    }

    private static Extension isCa(boolean ca) throws IOException {
        return Extension.create(Extension.basicConstraints, true, new BasicConstraints(ca));
    }

    private X509Certificate root(Extension... extensions) throws Exception {
        return certificate(keys, keys, extensions);
    }

    private X509Certificate certificate(KeyPair subject, KeyPair issuer, Extension... extensions) throws Exception {
        JcaX509v3CertificateBuilder builder = new JcaX509v3CertificateBuilder(
                NAME, BigInteger.ONE, Date.from(now), Date.from(now.plus(DAY)), NAME, subject.getPublic());
        for (Extension extension : extensions) {
            builder.addExtension(extension);
        }
        return Certificates.decode(
                builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(issuer.getPrivate()))
                        .getEncoded());
    }
}
