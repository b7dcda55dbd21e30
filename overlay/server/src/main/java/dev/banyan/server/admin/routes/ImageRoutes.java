package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.Responses.ok;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.deploy.core.ImageCatalog;
import dev.banyan.server.admin.image.NodeImages;
import dev.banyan.server.admin.json.ImageLine;
import dev.banyan.server.admin.json.ImageRequest;
import dev.banyan.server.admin.json.PushReport;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.ImageBodies.RemoveImageRequest;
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
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.StreamConverters;
import org.apache.pekko.util.ByteString;

/** Handles the requests about pushed images. Archives arrive as a request body or over a WebSocket, as in {@link SendRoutes}. */
final class ImageRoutes {
    static final List<String> PARAMETERS =
            List.of("tags", "image", RequestValues.WHERE, "allMembers", "keep", "pin", "maxFailures");

    private static final Duration ARCHIVE_READ_TIMEOUT = Duration.ofDays(1);

    private ImageRoutes() {}

    static Route list(ApiRequest request) {
        List<ImageLine> images = request.backend().images().list().stream()
                .filter(image -> request.callerSatisfies(caller -> RemoteImages.isVisibleTo(caller, image)))
                .toList();
        return ok(Map.of("images", images));
    }

    static Route pushBody(LocalRequest request) {
        return request.port().streams.bodyUpload(unrestrictedPush(request), StatusCodes.OK);
    }

    static Route pushSocket(LocalRequest request) {
        return socketUploadRoute(request, unrestrictedPush(request));
    }

    private static Flow<ByteString, PushReport, NotUsed> unrestrictedPush(LocalRequest request) {
        ImageRequest options = options(request.query());
        return pushFlow(
                request,
                archive -> request.backend().images().push(archive, Long.MAX_VALUE, List.of(), options, "", _ -> {}));
    }

    static Route socketUploadRoute(ApiRequest request, Flow<ByteString, PushReport, NotUsed> push) {
        return request.port().streams.socketUpload(push.map(report -> Map.of("pushed", report)));
    }

    /** @param push pushes the archive's images; blocks while it reads the archive */
    static Flow<ByteString, PushReport, NotUsed> pushFlow(ApiRequest request, Function<InputStream, PushReport> push) {
        return Flow.<ByteString>create()
                .prefixAndTail(0)
                .mapAsync(1, parts -> pushOnOwnThread(request.port().system, parts.second(), push));
    }

    /** The client's input may be a pipe that pauses for hours, so each push has its own thread. The limit on streams bounds the number of threads. */
    private static CompletionStage<PushReport> pushOnOwnThread(
            ActorSystem<?> system, Source<ByteString, NotUsed> parts, Function<InputStream, PushReport> push) {
        CompletableFuture<PushReport> result = new CompletableFuture<>();
        InputStream archive = parts.mapError(new PFBuilder<Throwable, Throwable>()
                        .matchAny(failure -> {
                            // Record the real cause first; the archive reader would otherwise report a damaged
                            // archive.
                            result.completeExceptionally(failure);
                            return failure;
                        })
                        .build())
                .runWith(StreamConverters.asInputStream(ARCHIVE_READ_TIMEOUT), system);
        return result.completeAsync(() -> push.apply(archive), ListenerThreads.POOL);
    }

    static ImageRequest options(QueryParameters query) {
        Optional<Integer> keep = query.text("keep").equals(Optional.of(String.valueOf(ImageRequest.KEEP_ALL)))
                ? Optional.of(ImageRequest.KEEP_ALL)
                : query.positiveInt("keep");
        if (keep.orElse(1) > ImageCatalog.KEEP_MAX) {
            throw new BadRequestException("the parameter 'keep' must be at most " + ImageCatalog.KEEP_MAX);
        }
        return new ImageRequest(
                query.list("tags").orElse(List.of()),
                query.text("image").orElse(""),
                query.selector().map(ImageRoutes::validatedSelectorText).orElse(""),
                query.flag("allMembers"),
                keep.map(OptionalInt::of).orElseGet(OptionalInt::empty),
                query.flag("pin"),
                query.positiveInt("maxFailures").orElse(0));
    }

    private static String validatedSelectorText(Selector selector) {
        return BadRequestException.validating(() -> DeployOptions.defaults()
                .withSelector(selector)
                .selector()
                .orElseThrow()
                .toString());
    }

    static CompletionStage<PushReport> status(ApiRequest request) {
        String by = request.query().choice("by", "tag", "digest");
        return request.backend().images().status(request.variable("push"), by.equals("digest"));
    }

    /** @param grantSelector restricts the removal to the client's grant; see {@link NodeImages#remove} */
    static Route remove(ApiRequest request, String grantSelector, Consumer<CompletionStage<?>> onStart) {
        RemoveImageRequest body = request.body(RemoveImageRequest.class);
        if (body.allTags() && body.image().matches(".*:[^/]*")) {
            throw new BadRequestException("to remove all tags, name the repository without a tag or digest");
        }
        return request.port().deferredResponses.start(() -> {
            CompletionStage<?> removal = request.backend()
                    .images()
                    .remove(body.image(), body.allTags(), grantSelector)
                    .thenApply(removed -> Map.of("images", removed));
            onStart.accept(removal);
            return removal;
        });
    }
}
