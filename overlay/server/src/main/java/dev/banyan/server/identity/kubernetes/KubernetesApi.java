package dev.banyan.server.identity.kubernetes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;

/** Reads and replaces Kubernetes objects by their API paths. Blocking. */
public interface KubernetesApi {
    /** The API server does not accept the client's token. */
    final class UnauthorizedException extends IOException {
        private static final long serialVersionUID = 1L;

        public UnauthorizedException(String message) {
            super(message);
        }
    }

    ObjectNode get(String path) throws IOException;

    /** Fails if the object has changed since it was read. */
    void replace(String path, ObjectNode object) throws IOException;
}
