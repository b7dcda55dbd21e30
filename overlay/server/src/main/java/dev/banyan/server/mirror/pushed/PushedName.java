package dev.banyan.server.mirror.pushed;

import dev.banyan.overlay.deploy.core.AuxiliaryImages;
import dev.banyan.server.mirror.oci.ImageName;
import dev.banyan.server.mirror.oci.RegistryPath;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The name of a pushed image, as it follows {@code localhost:PORT/} in a pull. The default registries docker.io and
 * localhost are omitted; any other registry becomes the first part of the repository.
 *
 * @param reference a tag or a digest
 */
public record PushedName(String repository, String reference) {
    private static final Pattern TAG = Pattern.compile("\\w[\\w.-]{0,127}");
    private static final Pattern IMPLIED_REGISTRY =
            Pattern.compile("docker\\.io|index\\.docker\\.io|(localhost|127\\.0\\.0\\.1)(:\\d+)?");

    /** Reads a name as {@link ImageName#parse} does, or throws {@link IllegalArgumentException}. */
    public static PushedName parse(String text) {
        ImageName name = ImageName.parse(text);
        String repository = repositoryOf(name.registry(), name.repository());
        if (RegistryPath.parse(new RegistryPath(repository, RegistryPath.MANIFESTS, name.reference()).toString())
                .isEmpty()) {
            throw new IllegalArgumentException(
                    "'" + text + "' cannot be the name of a pushed image; use one such as team/app:1.2");
        }
        return new PushedName(repository, name.reference());
    }

    /** As {@link #parse}, but rejects a name with a digest, or with a tag that users may not push. */
    public static PushedName parseTag(String text) {
        PushedName name = parse(text);
        if (!isTag(name.reference())) {
            throw new IllegalArgumentException("'" + text + "' has no valid tag; write it as team/app:1.2");
        }
        return name;
    }

    /**
     * Removes the address of the node's remote port, to which clients push, from the start of the repository. Clients
     * put a registry's address before an image's name.
     *
     * @param addresses the addresses of the remote port, as {@code host:port}
     */
    public PushedName withoutRemoteAddress(List<String> addresses) {
        return addresses.stream()
                .flatMap(address -> Stream.of(address, address.replaceFirst(":443$", "")))
                .map(address -> address.replace(':', '_') + "/")
                .filter(prefix -> repository.regionMatches(true, 0, prefix, 0, prefix.length()))
                .findFirst()
                .map(prefix -> new PushedName(repositoryOf(repository.substring(prefix.length())), reference))
                .orElse(this);
    }

    /** Returns the repository for the image name in a request's path. For requests that name no other registry. */
    public static String repositoryOf(String path) {
        return repositoryOf("localhost", path);
    }

    /** Whether a reference is a tag that users may push. */
    public static boolean isTag(String reference) {
        return TAG.matcher(reference).matches() && !AuxiliaryImages.isGenerated(reference);
    }

    static String repositoryOf(String registry, String path) {
        return IMPLIED_REGISTRY.matcher(registry).matches()
                ? path.replaceFirst("^(docker\\.io/)?(library/(?=[^/]*$))?", "")
                : registry.replace(':', '_') + "/" + path;
    }

    @Override
    public String toString() {
        return repository + (reference.contains(":") ? "@" : ":") + reference;
    }
}
