package dev.banyan.overlay.net.security;

import dev.banyan.tree.config.Section;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Settings of {@code banyan.security}.
 *
 * @param credentials the node's key and certificates; without them nothing is encrypted
 * @param library the TLS implementation of links
 * @param insecure whether unencrypted traffic may leave this machine, and hooks may run without certificates
 */
public record SecuritySettings(Optional<Files> credentials, Library library, boolean insecure) {
    /**
     * The PEM files of the credentials.
     *
     * @param certificate the node's certificate and any intermediate CAs
     * @param trusted the CAs that issue the certificates of this node and its peers
     */
    public record Files(Path certificate, Path key, Path trusted) {}

    /** An implementation of TLS. */
    public enum Library {
        /** {@link #OPENSSL} if it loads and supports the keys, except on musl-based systems; otherwise {@link #JDK}. */
        AUTO,
        /** The JDK's own; runs everywhere. */
        JDK,
        /** BoringSSL through netty-tcnative. It is an error if that library cannot be loaded. */
        OPENSSL
    }

    /** Reads and checks the section {@code banyan.security}. */
    public static SecuritySettings from(Section section) {
        return new SecuritySettings(credentials(section), library(section), section.flag("insecure"));
    }

    private static Optional<Files> credentials(Section section) {
        List<String> keys = List.of("certificate", "key", "trusted");
        List<Path> files =
                keys.stream().flatMap(key -> section.optionalPath(key).stream()).toList();
        if (files.isEmpty()) {
            return Optional.empty();
        }
        for (String key : keys) {
            if (section.optionalPath(key).isEmpty()) {
                throw section.invalid(
                        key,
                        "must be a PEM file if any of certificate, key and trusted is set, was ''; set all"
                                + " three, or none to disable TLS");
            }
        }
        return Optional.of(new Files(files.get(0), files.get(1), files.get(2)));
    }

    private static Library library(Section section) {
        return switch (section.text("tls-library")) {
            case "auto" -> Library.AUTO;
            case "jdk" -> Library.JDK;
            case "openssl" -> Library.OPENSSL;
            default ->
                throw section.invalid(
                        "tls-library", "must be auto, jdk or openssl, was '" + section.text("tls-library") + "'");
        };
    }
}
