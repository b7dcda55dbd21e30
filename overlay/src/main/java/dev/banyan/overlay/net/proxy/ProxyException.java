package dev.banyan.overlay.net.proxy;

import java.io.IOException;

/** A proxy failed to open a tunnel. The message names the proxy, advises the operator, and contains no password. */
public final class ProxyException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean permanent;

    ProxyException(HttpProxy proxy, String problem, boolean permanent) {
        super("the proxy " + proxy + " " + problem);
        this.permanent = permanent;
    }

    /** Returns the exception for a failure to connect to the proxy itself. */
    public static ProxyException unreachable(HttpProxy proxy, String reason) {
        return new ProxyException(
                proxy, "cannot be reached (" + reason + "); check its address and that it is running", false);
    }

    /** Whether the proxy has refused the credentials or the destination, so that a retry cannot succeed. */
    public boolean isPermanent() {
        return permanent;
    }
}
