package dev.banyan.overlay.deploy.core;

import dev.banyan.overlay.base.digest.Sha256;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates and parses the names of auxiliary images: OCI manifests that are pushed by digest, referrers (manifests that describe another
 * manifest, their subject, as a signature does), and the fallback tags that list referrers.
 *
 * <p>These images are recorded like tags, so that older releases of Banyan relay them. Each kind is recorded in a side
 * repository, such as {@code shop/_referrers}, whose name is not valid in a registry. They are kept out of the main
 * repository because the newest version of a repository is the base of its next patch, and a signature or the image of
 * another platform would be a useless base.
 */
public final class AuxiliaryImages {
    static final String SIDE_REPOSITORY_SEPARATOR = "/_";

    private static final String HEX = "([0-9a-f]{64})";
    private static final int SHORT_DIGITS = 32;
    private static final Pattern UNTAGGED = Pattern.compile("_digest-" + HEX);
    private static final Pattern REFERRER = Pattern.compile("_referrer-" + HEX + "-[0-9a-f]{" + SHORT_DIGITS + "}");

    /** The tag schema of the OCI distribution specification, and cosign's {@code .sig}, {@code .att} and {@code .sbom}. */
    private static final Pattern FALLBACK = Pattern.compile("sha256-" + HEX + "(?:\\.\\w+)?");

    private AuxiliaryImages() {}

    /** The generated tag of a manifest that is pushed by digest, or whose tag was removed. */
    public static String untaggedTag(String digest) {
        return "_digest-" + hex(digest);
    }

    /** The generated tag of a manifest that has a subject. */
    public static String referrerTag(String subject, String digest) {
        return "_referrer-" + hex(subject) + "-" + hex(digest).substring(0, SHORT_DIGITS);
    }

    /** The tag under which clients list the referrers of a subject in a registry that has no referrers API. */
    public static String fallbackTag(String subject) {
        return "sha256-" + hex(subject);
    }

    private static String hex(String digest) {
        return digest.substring(Sha256.PREFIX.length());
    }

    /** Whether a tag is generated, and therefore hidden from users. */
    public static boolean isGenerated(String tag) {
        return UNTAGGED.matcher(tag).matches() || REFERRER.matcher(tag).matches();
    }

    /** Whether a tag is generated or a fallback tag. Such tags do not count towards the number of images that a repository keeps. */
    public static boolean isAuxiliary(String tag) {
        return isGenerated(tag) || FALLBACK.matcher(tag).matches();
    }

    /** The digest of the subject that a referrer's tag or a fallback tag names; empty for any other tag. */
    public static Optional<String> subjectOf(String tag) {
        Matcher referrer = REFERRER.matcher(tag);
        Matcher parts = referrer.matches() ? referrer : FALLBACK.matcher(tag);
        return parts.matches() ? Optional.of(Sha256.PREFIX + parts.group(1)) : Optional.empty();
    }

    /**
     * The repository in which a tag is recorded.
     *
     * @param platform the platform of a manifest that is pushed by digest, such as {@code linux-arm64}; may be empty
     */
    public static String repositoryFor(String repository, String tag, String platform) {
        if (!isAuxiliary(tag)) {
            return repository;
        }
        return repository
                + SIDE_REPOSITORY_SEPARATOR
                + (subjectOf(tag).isPresent() ? "referrers" : "digests-" + platform);
    }

    /** Maps a side repository to the repository that it belongs to. Any other name is returned unchanged. */
    public static String mainRepositoryOf(String repository) {
        int end = repository.indexOf(SIDE_REPOSITORY_SEPARATOR);
        return end < 0 ? repository : repository.substring(0, end);
    }
}
