package dev.banyan.server.admin;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.Permissions;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * The files in the state directory through which local tools find the admin API and authenticate. Each has one line, is
 * replaced atomically and is readable only by the node's user.
 *
 * @param stateDirectory must exist, and must not be shared with another node
 */
public record AdminFiles(Path stateDirectory) {
    /** Name of the file with the token. */
    public static final String TOKEN = "admin.token";
    /** Name of the file with the address, {@code HOST:PORT}. */
    public static final String ADDRESS = "admin.address";

    /**
     * Generates a token and writes it to {@value #TOKEN}, replacing the previous one.
     *
     * @throws OverlayException if the file cannot be written
     */
    public AdminToken newToken() {
        AdminToken token = AdminToken.random();
        write(TOKEN, token.secret());
        return token;
    }

    /**
     * Writes the bound address to {@value #ADDRESS}.
     *
     * @throws OverlayException if the file cannot be written
     */
    public void writeAddress(InetSocketAddress bound) {
        String host = bound.getAddress().getHostAddress();
        write(ADDRESS, (bound.getAddress() instanceof Inet6Address ? "[" + host + "]" : host) + ":" + bound.getPort());
    }

    private void write(String name, String line) {
        Path target = stateDirectory.resolve(name);
        try {
            AtomicFile.at(target)
                    .withPermissions(Permissions.PRIVATE_FILE)
                    .writeEvenIfDiskFull((line + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new OverlayException(
                    "cannot write " + target + ": " + e
                            + "; banyan.state-directory must be writable by the node's user",
                    e);
        }
    }
}
