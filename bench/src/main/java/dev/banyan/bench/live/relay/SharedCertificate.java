package dev.banyan.bench.live.relay;

import dev.banyan.bench.live.BenchException;
import dev.banyan.bench.live.Programs;
import dev.banyan.bench.live.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A certificate that names several nodes of a benchmark and that they trust, made by the JDK's keytool. */
public final class SharedCertificate {
    private static final String PASSWORD = "of-a-benchmark";
    private static final String ALIAS = "node";
    private static final int PEM_LINE_CHARS = 64;

    private SharedCertificate() {}

    /**
     * Makes one.
     *
     * @param directory where its files go
     * @return the settings that make a node use it
     * @throws BenchException if it cannot be made
     */
    public static Map<String, Object> make(Path directory, List<String> nodes) {
        Path store = directory.resolve("nodes.p12");
        Path certificate = directory.resolve("nodes.pem");
        Path key = directory.resolve("nodes.key");
        try {
            generate(store, nodes);
            KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
            Files.writeString(
                    certificate, pem("CERTIFICATE", keys.getCertificate(ALIAS).getEncoded()));
            Files.writeString(
                    key,
                    pem(
                            "PRIVATE KEY",
                            keys.getKey(ALIAS, PASSWORD.toCharArray()).getEncoded()));
        } catch (GeneralSecurityException | IOException e) {
            throw new BenchException("cannot create a certificate for the nodes: " + e.getMessage(), e);
        }
        return Map.of(
                "banyan.security.certificate",
                certificate.toString(),
                "banyan.security.key",
                key.toString(),
                "banyan.security.trusted",
                certificate.toString());
    }

    private static void generate(Path store, List<String> nodes) {
        Shell.run(
                Programs.ofJdk("keytool").toString(),
                "-genkeypair",
                "-alias",
                ALIAS,
                "-keyalg",
                "EC",
                "-groupname",
                "secp256r1",
                "-dname",
                "CN=benchmark",
                "-ext",
                "san=" + nodes.stream().map(node -> "dns:" + node).collect(Collectors.joining(",")),
                "-validity",
                "2",
                "-storetype",
                "PKCS12",
                "-storepass",
                PASSWORD,
                "-keystore",
                store.toString());
    }

    private static String pem(String what, byte[] der) {
        return "-----BEGIN " + what + "-----\n"
                + Base64.getMimeEncoder(PEM_LINE_CHARS, new byte[] {'\n'}).encodeToString(der) + "\n-----END " + what
                + "-----\n";
    }
}
