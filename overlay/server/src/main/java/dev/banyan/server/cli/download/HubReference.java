package dev.banyan.server.cli.download;

import dev.banyan.overlay.net.url.HttpUrl;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A repository of the Hugging Face Hub, in the syntax of the hub's own client.
 *
 * @param type {@code models}, {@code datasets}, {@code spaces} or {@code kernels}
 * @param revision a branch, a tag or a commit
 * @param path a file or a directory, without a trailing slash; empty for the whole repository
 */
record HubReference(String type, String owner, String name, String revision, String path) {
    private static final String SCHEME = "hf://";
    private static final Pattern SYNTAX = Pattern.compile(SCHEME
            + "(?:(?<type>models|datasets|spaces|kernels)/)?+(?!buckets/)(?<owner>\\w[\\w.-]*)/(?<name>\\w[\\w.-]*)"
            + "(?:@(?<revision>refs/(?:pr/\\d+|convert/[\\w.-]+)|[^/]+))?(?:/(?<path>.*?))?/*");

    static boolean hasHubScheme(String text) {
        return text.startsWith(SCHEME);
    }

    /** @throws IllegalArgumentException if the text is malformed */
    static HubReference parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + HttpUrl.redact(text)
                    + "' is not a repository; write hf://[datasets/|spaces/]OWNER/NAME[@REVISION][/PATH]");
        }
        String revision = Objects.requireNonNullElse(parts.group("revision"), "main");
        return new HubReference(
                Objects.requireNonNullElse(parts.group("type"), "models"),
                parts.group("owner"),
                parts.group("name"),
                URLDecoder.decode(revision.replace("+", "%2B"), StandardCharsets.UTF_8),
                Objects.requireNonNullElse(parts.group("path"), ""));
    }

    /** Returns the repository's path in download URLs, such as {@code datasets/OWNER/NAME}. */
    String repository() {
        return (type.equals("models") ? "" : type + "/") + owner + "/" + name;
    }

    boolean contains(String file) {
        return path.isEmpty() || file.equals(path) || file.startsWith(path + "/");
    }

    /** Returns the repository's reference, without revision and path. */
    @Override
    public String toString() {
        return SCHEME + repository();
    }
}
