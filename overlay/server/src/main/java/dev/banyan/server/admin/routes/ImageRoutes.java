package dev.banyan.server.admin.routes;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.deploy.core.ImageCatalog;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.ImageBackend;
import dev.banyan.server.admin.json.ImageRequest;
import dev.banyan.server.admin.json.PushReport;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.RemoveImageRequest;
import dev.banyan.server.admin.request.RequestReader;
import dev.banyan.server.admin.request.RequestValues;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.StreamConverters;
import org.apache.pekko.util.ByteString;

/** Handles the requests about pushed images. Archives arrive as a request body or over a WebSocket, as in {@link SendRoutes}. */
final class ImageRoutes extends AllDirectives {
    static final List<String> PARAMETERS =
            List.of("tags", "image", RequestValues.WHERE, "allMembers", "keep", "pin", "maxFailures");

    private static final Duration PAUSE_MAX = Duration.ofDays(1);

    private final ActorSystem<?> system;
    private final AdminBackend backend;
    private final DeferredResponses deferred;
    private final OpenStreams streams;

    ImageRoutes(ActorSystem<?> system, AdminBackend backend, DeferredResponses deferred, OpenStreams streams) {
        this.system = system;
        this.backend = backend;
        this.deferred = deferred;
        this.streams = streams;
    }

    Route push(Map<String, List<String>> parameters) {
        return push(unrestricted(parameters), UnaryOperator.identity());
    }

    /** Pushes the archive in the body of the request. */
    Route pushBody(Map<String, List<String>> parameters) {
        return streams.bodyUpload(pushing(unrestricted(parameters)), StatusCodes.OK);
    }

    private Function<InputStream, PushReport> unrestricted(Map<String, List<String>> parameters) {
        ImageRequest request = request(new QueryParameters(parameters));
        return archive -> backend.images().push(archive, Long.MAX_VALUE, List.of(), request, "", repository -> {});
    }

    private Flow<ByteString, PushReport, NotUsed> pushing(Function<InputStream, PushReport> push) {
        return Flow.<ByteString>create().prefixAndTail(0).mapAsync(1, parts -> pushed(parts.second(), push));
    }

    /**
     * @param push blocks while it reads the archive
     * @param wrapper applied to the flow from the parts of the archive to the result
     */
    Route push(Function<InputStream, PushReport> push, UnaryOperator<Flow<ByteString, PushReport, NotUsed>> wrapper) {
        return streams.socketUpload(wrapper.apply(pushing(push)).map(report -> Map.of("pushed", report)));
    }

    /** A pipe may pause for hours, so each push has its own thread. The limit on streams bounds them. */
    private CompletionStage<PushReport> pushed(
            Source<ByteString, NotUsed> parts, Function<InputStream, PushReport> push) {
        CompletableFuture<PushReport> result = new CompletableFuture<>();
        InputStream archive = parts.mapError(new PFBuilder<Throwable, Throwable>()
                        .matchAny(failure -> {
                            // The reader would report this as a damaged archive.
                            result.completeExceptionally(failure);
                            return failure;
                        })
                        .build())
                .runWith(StreamConverters.asInputStream(PAUSE_MAX), system);
        return result.completeAsync(() -> push.apply(archive), ListenerThreads.POOL);
    }

    static ImageRequest request(QueryParameters given) {
        Optional<Integer> keep = given.text("keep").equals(Optional.of(String.valueOf(ImageRequest.KEEP_ALL)))
                ? Optional.of(ImageRequest.KEEP_ALL)
                : given.positive("keep");
        if (keep.orElse(1) > ImageCatalog.KEEP_MAX) {
            throw new BadRequestException("the parameter 'keep' must be at most " + ImageCatalog.KEEP_MAX);
        }
        return new ImageRequest(
                given.text("tags").map(tags -> List.of(tags.split(",", -1))).orElse(List.of()),
                given.text("image").orElse(""),
                RequestValues.selector(given.values())
                        .map(ImageRoutes::recordable)
                        .orElse(""),
                Boolean.parseBoolean(given.choice("allMembers", "false", "true")),
                keep.map(OptionalInt::of).orElseGet(OptionalInt::empty),
                Boolean.parseBoolean(given.choice("pin", "false", "true")),
                given.positive("maxFailures").orElse(0));
    }

    private static String recordable(Selector selector) {
        try {
            return DeployOptions.defaults()
                    .withSelector(selector)
                    .selector()
                    .orElseThrow()
                    .toString();
        } catch (IllegalArgumentException e) {
            throw new BadRequestException(String.valueOf(e.getMessage()));
        }
    }

    CompletionStage<PushReport> status(String push, Map<String, List<String>> parameters) {
        String by = new QueryParameters(parameters).choice("by", "tag", "digest");
        return backend.images().status(push, by.equals("digest"));
    }

    Route remove(byte[] body) {
        return remove(body, "", removal -> {});
    }

    /** @param limit as in {@link ImageBackend#remove} */
    Route remove(byte[] body, String limit, Consumer<CompletionStage<?>> onStart) {
        RemoveImageRequest request = RequestReader.read(body, RemoveImageRequest.class);
        String image = request.image();
        boolean allTags = request.allTags();
        if (allTags && image.matches(".*:[^/]*")) {
            throw new BadRequestException("to remove all tags, name the repository without a tag or digest");
        }
        return streams.ifBelowLimit(() -> {
            CompletionStage<?> removal =
                    backend.images().remove(image, allTags, limit).thenApply(removed -> Map.of("images", removed));
            onStart.accept(removal);
            return withoutRequestTimeout(() -> completeWithFuture(deferred.of(removal, ErrorResponses::ofFailure)));
        });
    }
}
