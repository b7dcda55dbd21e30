package dev.banyan.server.admin.registry;

import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.NoSpaceException;
import dev.banyan.overlay.deploy.image.ImageCommands;
import dev.banyan.server.access.Caller;
import dev.banyan.server.access.GrantShares;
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
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The OCI registry on the remote port, to which clients push images. Lives as long as the node. Thread-safe. */
public final class PushRegistry implements AutoCloseable {
    /** A request ends if its client sends nothing for this long. */
    static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

    private static final Logger LOG = LoggerFactory.getLogger(PushRegistry.class);
    private static final String API_VERSION = "Docker-Distribution-Api-Version";

    /** Serves one kind of request. Blocks. */
    @FunctionalInterface
    public interface Handler {
        void handle(RegistryCall call) throws IOException, InterruptedException;
    }

    final ImageCommands commands;
    final StagingArea staging;
    final DiskBudget budget;
    final GrantShares jsonMemory = new GrantShares(ManifestPush.GRANT_JSON_BYTES_MAX, ManifestPush.JSON_BYTES_MAX);
    private final RequestThreads threads = new RequestThreads();

    /** Creates the registry, and deletes whatever an earlier run has left in the directory {@code uploads}. */
    public PushRegistry(ImageCommands commands, Path uploads, DiskBudget budget, UploadLimits limits) {
        this.commands = commands;
        this.staging = new StagingArea(uploads, limits, budget, System::nanoTime);
        this.budget = budget;
    }

    /** Deletes the uploads and the staged blobs that have expired. Blocks. */
    public void deleteExpired() {
        staging.deleteExpired();
    }

    /** Responds to the version check, with which clients test their credentials. */
    public static Route ping() {
        return Directives.complete(HttpResponse.create()
                .addHeader(RawHeader.create(API_VERSION, "registry/2.0"))
                .withEntity(ContentTypes.APPLICATION_JSON, "{}"));
    }

    /**
     * Serves an authorized request on a thread of the registry.
     *
     * @param name the repository name in the path
     * @param reference the tag, digest or upload ID at the end of the path; empty if it has none
     */
    public Route serve(Handler handler, HttpRequest http, Caller caller, String name, String reference) {
        return Directives.extractMaterializer(materializer -> {
            PekkoExchange exchange = new PekkoExchange(http, materializer, STALL_TIMEOUT);
            exchange.responseHeaders().set(API_VERSION, "registry/2.0");
            VisibleContent content = new VisibleContent(commands, staging, caller, PushedName.repositoryOf(name));
            RegistryCall call = new RegistryCall(this, exchange, content, name, reference);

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
            // The exception's message names other content on the node, so the client must not see it.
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
