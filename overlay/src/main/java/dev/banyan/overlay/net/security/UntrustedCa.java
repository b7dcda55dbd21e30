package dev.banyan.overlay.net.security;

import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.PKIXReason;

/** Recognises and explains a handshake that has failed because the peer's CA is not trusted. */
public final class UntrustedCa {
    private static final int CAUSE_DEPTH_MAX = 16;

    private UntrustedCa() {}

    /** Returns the advice for replacing the node identity in this directory. */
    public static String remedy(Path identity) {
        return "stop this node, remove its identity in " + identity
                + " with 'banyan node reset' (in a container, empty the volume), and join with a token of the new issuer";
    }

    /** Whether an untrusted CA caused the failure. An invalid signature counts, because a re-created CA may reuse a trusted CA's name. */
    static boolean isCauseOf(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < CAUSE_DEPTH_MAX; depth++) {
            if (cause instanceof CertPathBuilderException
                    || (cause instanceof CertPathValidatorException invalid
                            && (invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR
                                    || invalid.getReason()
                                            == CertPathValidatorException.BasicReason.INVALID_SIGNATURE))) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }

    /** Returns the error message for this failure, given the file of the CAs that this node trusts. */
    static String explanation(Path trusted) {
        Path directory = trusted.getParent();
        return "its certificate was issued by a CA that is not in banyan.security.trusted here (" + trusted + "); "
                + (directory != null && trusted.endsWith("identity/trusted.pem")
                        ? "if this node is the one that belongs to a former cluster, " + remedy(directory)
                                + "; if this node has missed a CA rotation, run 'banyan join' with a new token"
                        : "add that CA to the file, or give both nodes certificates from the same CA");
    }
}
