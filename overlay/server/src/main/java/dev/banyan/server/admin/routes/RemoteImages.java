package dev.banyan.server.admin.routes;

import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;

import dev.banyan.overlay.Selector;
import dev.banyan.server.access.Caller;
import dev.banyan.server.access.ForbiddenException;
import dev.banyan.server.access.Verb;
import dev.banyan.server.admin.json.ImageLine;
import dev.banyan.server.admin.json.ImageRequest;
import dev.banyan.server.admin.json.PushReport;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.ImageBodies.RemoveImageRequest;
import dev.banyan.server.mirror.pushed.PushedName;
import java.io.InputStream;
import java.util.List;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.server.Route;

/** Handles the requests about images on the remote port. The caller's grant must cover an image's repository and selector. */
final class RemoteImages {
    private RemoteImages() {}

    static boolean isVisibleTo(Caller caller, ImageLine image) {
        return caller.can(Verb.READ, image.repository()) && caller.coversSelector(image.selector());
    }

    /** Requires the grant to cover the push that the URL names. An unknown push gets the same refusal. */
    static void requireVisiblePush(RemoteRequest request) {
        List<ImageLine> images = request.backend().images().list().stream()
                .filter(image -> image.push().equals(request.variable("push")))
                .toList();
        if (images.isEmpty() || !images.stream().allMatch(image -> isVisibleTo(request.caller(), image))) {
            throw new ForbiddenException("the push is unknown to this grant, or another command has repeated or"
                    + " removed it; see 'banyan image list'");
        }
    }

    static Route status(RemoteRequest request) {
        return onSuccess(ImageRoutes.status(request), Responses::ok);
    }

    /** Checks the requested tags early, to avoid uploading a push that must fail. Names in the archive are checked after the upload. */
    static void requirePushableTags(RemoteRequest request) {
        ImageRoutes.options(request.query())
                .tags()
                .forEach(tag -> request.require(Verb.PUSH, parseName(tag).repository()));
    }

    static Route push(RemoteRequest request) {
        ImageRequest given = ImageRoutes.options(request.query());
        String selector = request.caller()
                .restrict(request.query().selector())
                .map(Selector::toString)
                .orElse("");
        Function<InputStream, PushReport> push = archive -> request.backend()
                .images()
                .push(
                        archive,
                        request.gateway().settings().uploadBytesMax(),
                        List.of(),
                        given.selector().isEmpty() && !given.allMembers() ? given : given.withSelector(selector),
                        request.caller().grant().permissions().selector(),
                        repository -> request.require(Verb.PUSH, repository));
        return ImageRoutes.socketUploadRoute(
                request, RemoteWork.supervised(request, ImageRoutes.pushFlow(request, push)));
    }

    /** Refuses a removal if it matches any image outside the grant, because it could then only be partial. */
    static void requireRemovable(RemoteRequest request) {
        RemoveImageRequest removal = request.body(RemoveImageRequest.class);
        PushedName name = parseName(removal.image());
        request.require(Verb.REMOVE, name.repository());
        request.backend().images().list().stream()
                .filter(image -> image.repository().equals(name.repository()))
                .filter(image -> removal.allTags()
                        || image.tag().equals(name.reference())
                        || image.digest().equals(name.reference()))
                .forEach(image -> request.caller().requireCovered(removal.image(), image.selector()));
    }

    static Route remove(RemoteRequest request) {
        return ImageRoutes.remove(
                request, request.caller().grant().permissions().selector(), request::trackAndAuditResultOf);
    }

    private static PushedName parseName(String image) {
        return BadRequestException.validating(() -> PushedName.parse(image));
    }
}
