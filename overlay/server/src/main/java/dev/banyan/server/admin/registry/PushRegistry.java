package dev.banyan.server.admin.registry;

import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.NoSpaceException;
import dev.banyan.overlay.deploy.image.ImageCommands;
import dev.banyan.server.access.Caller;
import dev.banyan.server.access.Verb;
import dev.banyan.server.access.http.RemoteRequest;
import dev.banyan.server.access.http.RemoteRoute;
import dev.banyan.server.access.http.Rule;
import dev.banyan.server.admin.registry.RegistryException.Code;
import dev.banyan.server.admin.upload.UploadLimits;
import dev.banyan.server.http.Exchange;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.oci.ErrorResponse;
import dev.banyan.server.mirror.oci.RegistryPath;
import dev.banyan.server.mirror.pushed.PushedName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The routes of the OCI distribution API on the remote port. It lives as long as the node. Thread-safe. */
public final class PushRegistry implements AutoCloseable {
    /** A request ends if its client sends nothing for this long. */
    static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(30);
    private static final Logger LOG = LoggerFactory.getLogger(PushRegistry.class);
    private static final String API_VERSION = "Docker-Distribution-Api-Version";
    private static final String REFERENCE = "reference";

    @FunctionalInterface
    private interface Handler {
        void handle(RegistryCall call) throws IOException, InterruptedException;
    }

    private final ImageCommands commands;
    private final DiskBudget budget;
    private final StagingArea staging;
    private final Delivery delivery;
    private final RequestThreads threads = new RequestThreads();

    /** Deletes the uploads that an earlier run has left in their directory. */
    public PushRegistry(ImageCommands commands, Path uploads, DiskBudget budget, UploadLimits limits) {
        this.commands = commands;
        this.budget = budget;
        this.staging = new StagingArea(uploads, limits, budget, System::nanoTime);
        this.delivery = new Delivery(commands);
        threads.repeat(EXPIRY_INTERVAL, staging::expire);
    }

    /** Returns the routes. A repository name may contain {@code blobs} or {@code manifests}, so the end of a path decides. */
    public List<RemoteRoute> routes() {
        BlobRequests blobs = new BlobRequests(staging);
        ImageRequests images = new ImageRequests(commands);
        ManifestPush push = new ManifestPush(commands, staging, delivery, budget);
        return List.of(
                RemoteRoute.of(HttpMethods.GET, "/v2/", Rule.can(Verb.READ), PushRegistry::ping)
                        .withAnyParameters(),
                RemoteRoute.of(HttpMethods.GET, "/v2", Rule.can(Verb.READ), PushRegistry::ping)
                        .withAnyParameters(),
                route(HttpMethods.POST, "blobs/uploads/", Verb.PUSH, blobs::start),
                route(HttpMethods.POST, "blobs/uploads", Verb.PUSH, blobs::start),
                route(HttpMethods.GET, "blobs/uploads/{reference}", Verb.PUSH, blobs::status),
                route(HttpMethods.PATCH, "blobs/uploads/{reference}", Verb.PUSH, blobs::append),
                route(HttpMethods.PUT, "blobs/uploads/{reference}", Verb.PUSH, blobs::complete),
                route(HttpMethods.DELETE, "blobs/uploads/{reference}", Verb.PUSH, blobs::cancel),
                route(HttpMethods.GET, "blobs/{reference}", Verb.READ, blobs::pull),
                route(HttpMethods.DELETE, "blobs/{reference}", Verb.REMOVE, blobs::delete)
                        .audited("remove"),
                route(HttpMethods.GET, "manifests/{reference}", Verb.READ, images::pull),
                route(HttpMethods.PUT, "manifests/{reference}", Verb.PUSH, push::handle)
                        .audited("push"),
                route(HttpMethods.DELETE, "manifests/{reference}", Verb.REMOVE, images::delete)
                        .audited("remove"),
                route(HttpMethods.GET, "tags/{reference}", Verb.READ, images::tags),
                route(HttpMethods.GET, "referrers/{reference}", Verb.READ, images::referrers));
    }

    private static Route ping(RemoteRequest request) {
        return Directives.complete(HttpResponse.create()
                .addHeader(RawHeader.create(API_VERSION, "registry/2.0"))
                .withEntity(ContentTypes.APPLICATION_JSON, "{}"));
    }

    private RemoteRoute route(HttpMethod method, String end, Verb verb, Handler handler) {

        return RemoteRoute.of(
                        method,
                        "/v2/{name...}/" + end,
                        Rule.named(verb, PushRegistry::repository),
                        request -> start(request, end.contains(REFERENCE) ? request.variable(REFERENCE) : "", handler))
                .withAnyParameters()
                .streamed();
    }

    private static String repository(RemoteRequest request) {
        return PushedName.repositoryOf(request.variable(Rule.NAME));
    }

    private Route start(RemoteRequest request, String reference, Handler handler) {
        Caller caller = request.caller();
        return Directives.extractMaterializer(materializer -> {
            PekkoExchange exchange = new PekkoExchange(request.http(), materializer, STALL_TIMEOUT);
            exchange.responseHeaders().set(API_VERSION, "registry/2.0");
            VisibleContent content = new VisibleContent(commands, staging, caller, repository(request));
            RegistryCall call =
                    new RegistryCall(exchange, exchange.body(), content, request.variable(Rule.NAME), reference);

            boolean isAdmitted = threads.tryRun(caller.grant().name(), () -> {
                try {
                    handle(call, handler);
                } catch (IOException e) {
                    LOG.debug("cannot respond to {}", exchange.uri().getPath(), e);
                } finally {
                    exchange.finish();
                }
            });
            if (!isAdmitted) {
                return Directives.complete(tooManyRequests());
            }

            return Directives.completeWithFuture(exchange.response());
        });
    }

    private static HttpResponse tooManyRequests() {
        return HttpResponse.create()
                .withStatus(Status.TOO_MANY_REQUESTS)
                .addHeader(RawHeader.create("Retry-After", "1"))
                .withEntity(
                        ContentTypes.APPLICATION_JSON,
                        "{\"errors\":[{\"code\":\"TOOMANYREQUESTS\",\"message\":\"too many concurrent requests; retry\"}]}");
    }

    private static void handle(RegistryCall call, Handler handler) throws IOException {
        Exchange exchange = call.exchange();
        try {
            if (RegistryPath.parse("/v2/" + call.name() + "/tags/list").isEmpty()) {
                throw Code.NAME_INVALID.because(
                        "'" + call.name() + "' is not a valid repository name; use one such as team/app");
            }
            handler.handle(call);
        } catch (RegistryException e) {
            ErrorResponse.send(exchange, e.status(), e.code().name(), String.valueOf(e.getMessage()));
        } catch (NoSpaceException e) {
            // Its message names other content on the node.
            LOG.warn("refused a push to {}: {}", call.name(), e.getMessage());
            ErrorResponse.send(
                    exchange,
                    Status.CONTENT_TOO_LARGE,
                    Code.DENIED.name(),
                    "the node has no room for the upload; see 'banyan store usage' there");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            ErrorResponse.send(exchange, Status.SERVICE_UNAVAILABLE, "the node is stopping; push again");
        } catch (IOException | RuntimeException e) {
            if (e instanceof RuntimeException || !exchange.isCommitted()) {
                LOG.error("the registry failed to serve {}", exchange.uri().getRawPath(), e);
            }
            ErrorResponse.send(exchange, Status.INTERNAL_SERVER_ERROR, "the registry failed; see the node's log");
        }
    }

    /** Ends the requests in progress, and deletes all uploads. */
    @Override
    public void close() {
        threads.close();
        staging.clear();
    }
}
