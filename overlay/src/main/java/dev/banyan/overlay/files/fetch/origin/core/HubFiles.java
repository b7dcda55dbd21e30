package dev.banyan.overlay.files.fetch.origin.core;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.net.url.HttpUrl;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes files of a Hugging Face Hub. A hub identifies content by a hash that is the same in all revisions. */
public final class HubFiles {
    private static final Pattern PATH = Pattern.compile("(/.+?/resolve/)(?!refs/|resolve/)([^/]+)(/.+)");
    private static final Pattern GIT_OBJECT_ID = Pattern.compile("[0-9a-f]{40}");
    private static final Pattern SHA_256 = Pattern.compile("[0-9a-f]{64}");

    private HubFiles() {}

    /** Returns whether the URL has the path of a hub's file. */
    public static boolean isHubFileUrl(HttpUrl url) {
        return PATH.matcher(url.path()).matches();
    }

    /** Returns whether the URL's revision is a commit ID, so that the file's content never changes. */
    public static boolean isAtCommit(HttpUrl url) {
        return commitOf(url).isPresent();
    }

    public static Optional<String> commitOf(HttpUrl url) {
        Matcher path = PATH.matcher(url.path());
        return path.matches() ? Optional.of(path.group(2)).filter(GIT_OBJECT_ID.asMatchPredicate()) : Optional.empty();
    }

    /**
     * Returns whether the requested server responded as a hub. If so, its response to HEAD also proves access for GET.
     */
    public static boolean isHubResponse(OriginRequest request, List<ResponseHead> responses) {
        return responses.stream()
                .anyMatch(response -> reportedCommit(request, response).isPresent());
    }

    /**
     * For a Git LFS file, returns the request with the commit and SHA-256 that the hub reported. Returns empty if the
     * request already has a digest, or if a response forbids caching.
     */
    public static Optional<OriginRequest> requestWithLinkedDigest(OriginRequest request, List<ResponseHead> responses) {
        return responses.stream()
                .flatMap(response -> reportedCommit(request, response)
                        .flatMap(commit -> hexHeader(response, "X-Linked-Etag", SHA_256)
                                .map(hex -> new OriginRequest(
                                        withRevision(request.url(), commit),
                                        request.headers(),
                                        Optional.of(Sha256.PREFIX + hex))))
                        .stream())
                .findFirst()
                .filter(_ -> request.digest().isEmpty() && responses.stream().allMatch(HubFiles::mayBeStored));
    }

    /** Returns the cache validator of a file stored in Git: its blob's ID, which is independent of the revision. */
    static Optional<Validator> gitBlobValidator(OriginRequest request, ResponseHead response) {
        return reportedCommit(request, response)
                .filter(_ -> mayBeStored(response))
                .flatMap(_ -> hexHeader(response, "ETag", GIT_OBJECT_ID))
                .map(hex -> new Validator(Optional.of('"' + hex + '"'), Optional.empty()));
    }

    /** Returns the URL of a file with another revision. */
    static HttpUrl withRevision(HttpUrl url, String revision) {
        String path = PATH.matcher(url.path()).replaceFirst("$1" + revision + "$3");
        return new HttpUrl(url.scheme(), url.userInfo(), url.host(), url.port(), path, url.query());
    }

    /** Whether the response may be cached. {@code Cache-Control: private} does not prevent it: all clients get the same bytes, and the hub authorizes each of them. */
    private static boolean mayBeStored(ResponseHead response) {
        return response.header("Location").isPresent()
                || !response.headerElements("Cache-Control").contains("no-store");
    }

    private static Optional<String> reportedCommit(OriginRequest request, ResponseHead response) {
        return hexHeader(response, "X-Repo-Commit", GIT_OBJECT_ID)
                .filter(_ -> isHubFileUrl(request.url()) && request.url().sharesCredentialsWith(response.url()));
    }

    private static Optional<String> hexHeader(ResponseHead response, String header, Pattern form) {
        return response.header(header).map(tag -> tag.replaceAll("^W/|\"", "")).filter(form.asMatchPredicate());
    }
}
