package dev.banyan.server.cli.download;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.overlay.files.fetch.origin.Retries;
import dev.banyan.overlay.files.fetch.origin.core.ResponseHead;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.Waiting;
import dev.banyan.tree.config.Durations;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Lists a repository with the API of the Hugging Face Hub. Blocking.
 *
 * @param endpoint the hub's URL, without a trailing slash
 * @param options the options of every request, including the credentials
 */
record HubClient(Console console, OriginClient origin, String endpoint, FetchOptions options, HubReference reference) {
    private static final Pattern COMMIT = Pattern.compile("[0-9a-f]{40}");
    private static final Pattern DIGEST = Pattern.compile("git:[0-9a-f]{40}|sha256:[0-9a-f]{64}");
    private static final Pattern UNSAFE_PATH = Pattern.compile("(^|/)\\.{0,2}(/|$)|[\\p{Cc}\\\\]");
    private static final int PAGE_BYTES_MAX = 16 << 20;
    private static final int PAGES_MAX = 10_000;

    /** How long a request may wait for {@code Retry-After} in total. The hub limits rates per five minutes. */
    private static final Duration RETRY_AFTER_MAX = Duration.ofMinutes(10);

    private static final String ACCESS_ADVICE = "set HF_TOKEN to a token that has access to it, or run 'hf auth login'";

    private record Page(JsonNode body, Optional<String> next) {}

    /**
     * Resolves the revision to a commit, and lists the files of the commit.
     *
     * @throws CommandFailedException if the hub refuses, its listing is invalid, or no file is selected
     */
    HubSnapshot snapshot(Predicate<String> isWanted) {
        String commit = COMMIT.matcher(reference.revision()).matches()
                ? reference.revision()
                : getPage("revision/" + urlEncode(reference.revision()) + "?expand=sha")
                        .body()
                        .path("sha")
                        .asText();
        if (!COMMIT.matcher(commit).matches()) {
            throw failure("the response names no commit; check HF_ENDPOINT");
        }
        Map<String, HubSnapshot.File> files = list(commit);
        List<DownloadList.Entry> selected = files.entrySet().stream()
                .filter(file -> reference.contains(file.getKey()) && isWanted.test(file.getKey()))
                .map(file -> entry(commit, file.getKey(), file.getValue().digest()))
                .toList();
        if (selected.isEmpty()) {
            throw CommandFailedException.usage("none of the " + files.size() + " files of " + reference + "@" + commit
                    + " is selected; check the path, --include and --exclude");
        }
        return new HubSnapshot(reference, commit, files, selected);
    }

    private Map<String, HubSnapshot.File> list(String commit) {
        Map<String, HubSnapshot.File> files = new TreeMap<>();
        Optional<String> query = Optional.of("recursive=true");
        for (int pages = 0; query.isPresent(); pages++) {
            if (pages == PAGES_MAX || files.size() > DownloadList.ENTRIES_MAX) {
                throw failure("it exceeds " + DownloadList.ENTRIES_MAX + " files or " + PAGES_MAX + " pages; use -i");
            }
            Page page = getPage("tree/" + commit + "?" + query.get());
            for (JsonNode file : page.body()) {
                if (file.path("type").asText().equals("file")) {
                    String digest = file.hasNonNull("lfs")
                            ? Sha256.PREFIX + file.at("/lfs/oid").asText()
                            : "git:" + file.path("oid").asText();
                    files.put(
                            file.path("path").asText(),
                            new HubSnapshot.File(file.path("size").asLong(), digest));
                }
            }
            // Use only the link's query string, so that a link to another server cannot make us send the token there.
            query = page.next().map(link -> link.substring(link.indexOf('?') + 1));
        }
        return files;
    }

    private DownloadList.Entry entry(String commit, String path, String digest) {
        if (UNSAFE_PATH.matcher(path).find()) {
            throw failure("the path " + Json.line(path) + " is not a plain relative path; omit it with --exclude");
        }
        if (!DIGEST.matcher(digest).matches()) {
            throw failure("the hub withholds the digest of " + path + "; if the repository is gated, " + ACCESS_ADVICE);
        }
        String url = endpoint + "/" + reference.repository() + "/resolve/" + commit + "/"
                + urlEncode(path).replace("%2F", "/");
        return new DownloadList.Entry(
                0, HttpUrl.parse(url), digest.startsWith(Sha256.PREFIX) ? options.withDigest(digest) : options, path);
    }

    /** Encodes like the hub's own client, so that both use the same cache key; a small file's key contains its URL. */
    private static String urlEncode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace("%7E", "~");
    }

    private Page getPage(String target) {
        String url = String.join("/", endpoint, "api", reference.type(), reference.owner(), reference.name(), target);
        Retries retries = Retries.forClient(RETRY_AFTER_MAX);
        while (true) {
            Duration wait;
            try (OriginResponse response = origin.sendToUri(OriginClient.requireUri(url), options, "GET")) {
                if (response.status() == ResponseHead.OK) {
                    String body = new String(response.body().readNBytes(PAGE_BYTES_MAX), StandardCharsets.UTF_8);
                    return new Page(Json.read(body, JsonNode.class), ResponseHead.nextPage(response.headers("Link")));
                }
                wait = retries.delayAfterOutage(true, response.retryAfter(), 0, System.nanoTime())
                        .filter(_ -> ResponseHead.isTransient(response.status()))
                        .orElseThrow(() -> refusal(response));
                response.retryAfter()
                        .ifPresent(time ->
                                console.notice("retrying after " + Durations.format(time) + ", as the hub requests"));
            } catch (JsonProcessingException e) {
                throw failure("the response is not JSON of at most " + PAGE_BYTES_MAX + " bytes; check HF_ENDPOINT");
            } catch (IOException e) {
                wait = OriginException.findIn(e)
                        .flatMap(originFailure -> retries.delayAfterFailure(originFailure, 0, System.nanoTime()))
                        .orElseThrow(() -> failure(String.valueOf(e.getMessage())));
            }
            Waiting.pause(wait);
        }
    }

    /** Adapts the advice in a download's error message, which is written for a plain URL, to a hub repository. */
    static CommandFailedException withHubAdvice(CommandFailedException failure) {
        String message = String.valueOf(failure.getMessage())
                .replace("pass credentials in a header", "for a gated repository, " + ACCESS_ADVICE)
                .replace("(--digest)", "as listed");
        return new CommandFailedException(message, failure);
    }

    /** Whether a failure from {@link #withHubAdvice} is a refusal of access, which recurs for each file of the repository. */
    static boolean isDenial(RuntimeException failure) {
        return String.valueOf(failure.getMessage()).endsWith(ACCESS_ADVICE);
    }

    private CommandFailedException refusal(OriginResponse response) {
        if (response.header("X-Error-Code").orElse("").equals("RevisionNotFound")) {
            return failure("it has no revision '" + reference.revision() + "'; write a slash in a revision as %2F");
        }
        return failure("status " + response.status()
                + (ResponseHead.isTransient(response.status())
                        ? "; repeat the command later"
                        : "; check the name, and if the repository is private or gated, " + ACCESS_ADVICE));
    }

    private CommandFailedException failure(String problem) {
        return new CommandFailedException("cannot list " + reference + " at " + endpoint + ": " + problem);
    }
}
