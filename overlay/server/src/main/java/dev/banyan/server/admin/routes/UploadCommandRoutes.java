package dev.banyan.server.admin.routes;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.deploy.Requester;
import dev.banyan.server.access.Verb;
import dev.banyan.server.admin.json.ImageRequest;
import dev.banyan.server.admin.request.DeployUploadRequest;
import dev.banyan.server.admin.request.ImageBodies.PushUploadRequest;
import dev.banyan.server.admin.request.RequestValues;
import dev.banyan.server.admin.request.TransferBodies.SendUploadRequest;
import dev.banyan.server.admin.upload.UploadCommands;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.http.javadsl.server.Route;

/** Handles the requests on the remote port that deploy, send or push an upload. */
final class UploadCommandRoutes {
    private UploadCommandRoutes() {}

    static String deploymentName(RemoteRequest request) {
        return request.body(DeployUploadRequest.class).name();
    }

    static void requireImageAccess(RemoteRequest request) {
        request.caller().requireImages(request.body(DeployUploadRequest.class).options());
    }

    /** Identifies the request by the upload's digest, not its ID, because a retry may upload the content again. */
    private static Requester requester(RemoteRequest request, String uploadId) {
        return request.requester(body -> body.replace(uploadId, "")
                + request.gateway()
                        .uploads()
                        .get(request.caller(), uploadId)
                        .description()
                        .digest());
    }

    static Route deploy(RemoteRequest request) {
        DeployUploadRequest body = request.body(DeployUploadRequest.class);
        DeployOptions options = body.options();
        // Throws if the selector exceeds the caller's grant. The Deployments view checks that too, but only after the
        // upload has been found.
        request.caller().restrict(options.selector());
        Deployments view = DeploymentRoutes.deploymentsFor(request).onBehalfOf(requester(request, body.upload()));
        UploadCommands uploads = request.gateway().uploads();
        return RemoteWork.start(
                request,
                () -> uploads.deploy(request.caller(), body.upload(), view, body.name(), options, body.dryRun()));
    }

    static Route send(RemoteRequest request) {
        SendUploadRequest body = request.body(SendUploadRequest.class);
        SendOptions options = RemoteTransfers.restrictToGrant(request, body.options());
        String idempotencyKey = requester(request, body.upload()).requestKey();
        UploadCommands uploads = request.gateway().uploads();
        return RemoteWork.start(
                request,
                () -> uploads.send(
                                request.caller(),
                                idempotencyKey,
                                body.upload(),
                                options,
                                name -> request.require(Verb.SEND, name))
                        .thenApply(request::registerOwner));
    }

    static Route push(RemoteRequest request) {
        PushUploadRequest body = request.body(PushUploadRequest.class);
        ImageRequest options = options(request, body);
        String idempotencyKey = requester(request, body.upload()).requestKey();
        UploadCommands uploads = request.gateway().uploads();
        return RemoteWork.start(
                request,
                () -> uploads.push(
                        request.caller(),
                        idempotencyKey,
                        body.upload(),
                        options,
                        repository -> request.require(Verb.PUSH, repository)));
    }

    /** Limits the options to the grant, and parses them as the query of a local push, to share its validation. */
    private static ImageRequest options(RemoteRequest request, PushUploadRequest body) {
        Map<String, List<String>> parameters = new HashMap<>();
        parameters.put("allMembers", List.of(String.valueOf(body.allMembers())));
        if (body.selector().isPresent() || body.allMembers()) {
            request.caller()
                    .restrict(body.selector())
                    .map(Selector::toString)
                    .ifPresent(selector -> parameters.put(RequestValues.WHERE, List.of(selector)));
        }
        if (!body.tags().isEmpty()) {
            parameters.put("tags", List.of(String.join(",", body.tags())));
        }
        body.image().ifPresent(image -> parameters.put("image", List.of(image)));
        body.keep().ifPresent(keep -> parameters.put("keep", List.of(keep.toString())));
        body.maxFailures().ifPresent(count -> parameters.put("maxFailures", List.of(count.toString())));
        parameters.put("pin", List.of(String.valueOf(body.pin())));
        return ImageRoutes.options(new QueryParameters(parameters));
    }
}
