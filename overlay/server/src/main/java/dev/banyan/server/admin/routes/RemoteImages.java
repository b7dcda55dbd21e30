package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Selector;
import dev.banyan.server.access.Caller;
import dev.banyan.server.access.ForbiddenException;
import dev.banyan.server.access.Verb;
import dev.banyan.server.access.http.RemoteRequest;
import dev.banyan.server.admin.AdminBackend;
import dev.banyan.server.admin.json.ImageLine;
import dev.banyan.server.admin.json.ImageRequest;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.RemoveImageRequest;
import dev.banyan.server.admin.request.RequestReader;
import dev.banyan.server.admin.request.RequestValues;
import dev.banyan.server.mirror.pushed.PushedName;
import java.util.List;
import java.util.Map;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;

/** Handles the requests about images on the remote port. An image is within a grant if its repository and selector are. */
final class RemoteImages extends AllDirectives {
    private final AdminBackend backend;
    private final ImageRoutes local;
    private final long uploadBytesMax;

    RemoteImages(AdminBackend backend, ImageRoutes local, long uploadBytesMax) {
        this.uploadBytesMax = uploadBytesMax;
        this.backend = backend;
        this.local = local;
    }

    private static boolean isWithin(Caller caller, ImageLine image) {
        return caller.can(Verb.READ, image.repository()) && caller.covers(image.selector());
    }

    Route list(RemoteRequest request) {
        List<ImageLine> images = backend.images().list().stream()
                .filter(image -> isWithin(request.caller(), image))
                .toList();
        return complete(Responses.json(StatusCodes.OK, Map.of("images", images)));
    }

    /** An unknown push is refused like that of another grant. */
    void requireOwnPush(RemoteRequest request) {
        List<ImageLine> images = backend.images().list().stream()
                .filter(image -> image.push().equals(request.variable("push")))
                .toList();
        if (images.isEmpty() || !images.stream().allMatch(image -> isWithin(request.caller(), image))) {
            throw new ForbiddenException("the push is unknown to this grant, or another command has repeated or"
                    + " removed it; see 'banyan image list'");
        }
    }

    Route status(RemoteRequest request) {
        return onSuccess(
                local.status(request.variable("push"), request.parameters()),
                report -> complete(Responses.json(StatusCodes.OK, report)));
    }

    /** Spares the upload of a push that must fail. The repositories in the archive are checked when it is complete. */
    static void requireTags(RemoteRequest request) {
        ImageRoutes.request(new QueryParameters(request.parameters()))
                .tags()
                .forEach(tag -> request.require(Verb.PUSH, name(tag).repository()));
    }

    Route push(RemoteRequest request) {
        ImageRequest given = ImageRoutes.request(new QueryParameters(request.parameters()));
        String selector = request.caller()
                .bound(RequestValues.selector(request.parameters()))
                .map(Selector::toString)
                .orElse("");
        return local.push(
                archive -> backend.images()
                        .push(
                                archive,
                                uploadBytesMax,
                                List.of(),
                                given.selector().isEmpty() && !given.allMembers() ? given : given.targeting(selector),
                                request.caller().grant().permissions().selector(),
                                repository -> request.require(Verb.PUSH, repository)),
                upload -> RemoteWork.supervised(request, uploadBytesMax, upload));
    }

    /** Refuses a removal that would be partial, because it names pushes outside the grant too. */
    void requireRemovable(RemoteRequest request) {
        RemoveImageRequest removal = RequestReader.read(request.body(), RemoveImageRequest.class);
        PushedName name = name(removal.image());
        request.require(Verb.REMOVE, name.repository());
        backend.images().list().stream()
                .filter(image -> image.repository().equals(name.repository()))
                .filter(image -> removal.allTags()
                        || image.tag().equals(name.reference())
                        || image.digest().equals(name.reference()))
                .forEach(image -> request.caller().requireCovered(removal.image(), image.selector()));
    }

    Route remove(RemoteRequest request) {
        return local.remove(
                request.body(), request.caller().grant().permissions().selector(), request::resultFrom);
    }

    private static PushedName name(String image) {
        try {
            return PushedName.parse(image);
        } catch (IllegalArgumentException e) {
            throw new BadRequestException(String.valueOf(e.getMessage()));
        }
    }
}
