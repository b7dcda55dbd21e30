package dev.banyan.server.cli.kubernetes;

import java.io.IOException;
import com.fasterxml.jackson.databind.node.ObjectNode;

/** Reads and replaces Kubernetes objects by their API paths. Blocking. */
interface KubernetesApi {
    ObjectNode get(String path) throws IOException;

    /** Fails if the object has changed since it was read. */
    void replace(String path, ObjectNode object) throws IOException;
}
