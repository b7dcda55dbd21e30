package dev.banyan.server.cli.kubernetes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;

/** Reads and replaces Kubernetes objects by their API paths. Blocking. */
interface KubernetesApi {
    ObjectNode get(String path) throws IOException;

    /** Fails if the object has changed since it was read. */
    void replace(String path, ObjectNode object) throws IOException;
}
