package dev.banyan.server.admin.routes;

import static org.apache.pekko.http.javadsl.model.HttpMethods.POST;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.Requester;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.SendOptions;
import dev.banyan.server.access.Verb;
import dev.banyan.server.access.http.RemoteRequest;
import dev.banyan.server.access.http.RemoteRoute;
import dev.banyan.server.access.http.Rule;
import dev.banyan.server.admin.json.ImageRequest;
import dev.banyan.server.admin.request.DeployUploadRequest;
import dev.banyan.server.admin.request.PushUploadRequest;
import dev.banyan.server.admin.request.RequestReader;
import dev.banyan.server.admin.request.RequestValues;
import dev.banyan.server.admin.request.SendUploadRequest;
import dev.banyan.server.admin.upload.UploadCommands;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.server.Route;

/** The routes of the remote port that deploy, send or push an upload. */
final class UploadCommandRoutes {
    private final UploadCommands uploads;
    private final DeploymentRoutes deployments;
    private final RemoteTransfers transfers;

    UploadCommandRoutes(UploadCommands uploads, DeploymentRoutes deployments, RemoteTransfers transfers) {
        this.uploads = uploads;
        this.deployments = deployments;
        this.transfers = transfers;
    }

    List<RemoteRoute> routes() {
        Rule mayDeploy = Rule.named(Verb.DEPLOY, request -> deployment(request).name());
        return List.of(
                RemoteRoute.of(
                                POST,
                                "/v1/deploy",
                                mayDeploy
                                        .inEnvironment()
                                        .and(request -> request.caller()
                                                .requireImages(
                                                        deployment(request).options())),
                                this::deploy)
                        .withParameters(Rule.ENVIRONMENT)
                        .audited("deploy"),
                RemoteRoute.of(POST, "/v1/send", Rule.can(Verb.SEND), this::send)
                        .audited("send"),
                RemoteRoute.of(POST, "/v1/images/push", Rule.can(Verb.PUSH), this::push)
                        .audited("push"));
    }

    private static DeployUploadRequest deployment(RemoteRequest request) {
        return RequestReader.read(request.body(), DeployUploadRequest.class);
    }

    /** A repetition may name another upload of the same content. */
    private Requester requester(RemoteRequest request, String upload) {
        return request.requester(body -> body.replace(upload, "")
                + uploads.get(request.caller(), upload).description().digest());
    }

    private Route deploy(RemoteRequest request) {
        DeployUploadRequest body = deployment(request);
        DeployOptions options = body.options();
        // The view bounds the selector too, but only after the upload has been found.
        request.caller().bound(options.selector());
        Deployments view = deployments.view(request.parameters()).onBehalfOf(requester(request, body.upload()));
        return execute(
                request,
                () -> uploads.deploy(request.caller(), body.upload(), view, body.name(), options, body.dryRun()));
    }

    private Route send(RemoteRequest request) {
        SendUploadRequest body = RequestReader.read(request.body(), SendUploadRequest.class);
        SendOptions options = transfers.bounded(request.caller(), body.options());
        String key = requester(request, body.upload()).requestKey();
        return execute(
                request,
                () -> uploads.send(
                                request.caller(), key, body.upload(), options, name -> request.require(Verb.SEND, name))
                        .thenApply(report -> {
                            request.started(report.id());
                            return report;
                        }));
    }

    private Route push(RemoteRequest request) {
        PushUploadRequest body = RequestReader.read(request.body(), PushUploadRequest.class);
        ImageRequest options = options(request, body);
        String key = requester(request, body.upload()).requestKey();
        return execute(
                request,
                () -> uploads.push(
                        request.caller(),
                        key,
                        body.upload(),
                        options,
                        repository -> request.require(Verb.PUSH, repository)));
    }

    /** The fields are validated as the parameters of a local push are. */
    private static ImageRequest options(RemoteRequest request, PushUploadRequest body) {
        Map<String, List<String>> options = new HashMap<>();
        options.put("allMembers", List.of(String.valueOf(body.allMembers())));
        if (body.selector().isPresent() || body.allMembers()) {
            request.caller()
                    .bound(body.selector())
                    .map(Selector::toString)
                    .ifPresent(selector -> options.put(RequestValues.WHERE, List.of(selector)));
        }
        if (!body.tags().isEmpty()) {
            options.put("tags", List.of(String.join(",", body.tags())));
        }
        body.image().ifPresent(image -> options.put("image", List.of(image)));
        body.keep().ifPresent(keep -> options.put("keep", List.of(keep.toString())));
        body.maxFailures().ifPresent(count -> options.put("maxFailures", List.of(count.toString())));
        options.put("pin", List.of(String.valueOf(body.pin())));
        return ImageRoutes.request(new QueryParameters(options));
    }

    private Route execute(RemoteRequest request, Supplier<CompletionStage<?>> command) {
        return deployments.whenDone(() -> RemoteWork.start(request, command));
    }
}
