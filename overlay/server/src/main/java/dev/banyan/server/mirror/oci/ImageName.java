package dev.banyan.server.mirror.oci;

import java.util.Locale;

/**
 * A reference to an image in a registry.
 *
 * @param registry the registry part of the name, such as {@code docker.io}
 * @param repository such as {@code library/nginx}
 * @param reference a tag or a digest
 */
public record ImageName(String registry, String repository, String reference) {
    private static final String DEFAULT_REGISTRY = "docker.io";
    private static final String LEGACY_REGISTRY = "index.docker.io";
    private static final String DEFAULT_TAG = "latest";

    /**
     * Reads {@code nginx}, {@code ghcr.io/team/app:1.2} and {@code localhost:5000/app@sha256:...}, as Docker does. A digest takes
     * precedence over a tag.
     *
     * @throws IllegalArgumentException if the text is not a valid image name
     */
    public static ImageName parse(String text) {
        int slash = text.indexOf('/');
        String firstSegment = text.substring(0, Math.max(0, slash));
        boolean hasRegistry =
                firstSegment.contains(".") || firstSegment.contains(":") || firstSegment.equals("localhost");
        String registry = hasRegistry && !firstSegment.equalsIgnoreCase(LEGACY_REGISTRY)
                ? firstSegment.toLowerCase(Locale.ROOT)
                : DEFAULT_REGISTRY;
        String rest = hasRegistry ? text.substring(slash + 1) : text;
        int at = rest.indexOf('@');
        String repositoryAndTag = at < 0 ? rest : rest.substring(0, at);
        int colon = repositoryAndTag.lastIndexOf(':');
        String tag = colon < 0 ? DEFAULT_TAG : repositoryAndTag.substring(colon + 1);
        String repository = colon < 0 ? repositoryAndTag : repositoryAndTag.substring(0, colon);
        boolean isOfficial = registry.equals(DEFAULT_REGISTRY) && !repository.contains("/");
        ImageName name = new ImageName(
                registry, isOfficial ? "library/" + repository : repository, at < 0 ? tag : rest.substring(at + 1));
        boolean isValid = RegistryPath.parse(name.manifestPath().toString()).isPresent()
                && (at < 0 || name.manifestPath().hasDigest());
        if (!isValid) {
            throw new IllegalArgumentException("'" + text
                    + "' is not a valid image name; write it as for 'docker pull', such as ghcr.io/team/app:1.2");
        }
        return name;
    }

    public RegistryPath manifestPath() {
        return new RegistryPath(repository, RegistryPath.MANIFESTS, reference);
    }

    @Override
    public String toString() {
        return registry + "/" + repository + (manifestPath().hasDigest() ? "@" : ":") + reference;
    }
}
