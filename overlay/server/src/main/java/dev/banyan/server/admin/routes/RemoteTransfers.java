package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.Responses.notFound;
import static dev.banyan.server.admin.routes.Responses.ok;
import static dev.banyan.server.admin.routes.TransferRoutes.id;
import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;

import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.SendOptions;
import dev.banyan.server.access.Caller;
import dev.banyan.server.access.ForbiddenException;
import dev.banyan.server.admin.json.ReleasesReport;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.TransferReport;
import dev.banyan.server.admin.json.UploadReport;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.TransferBodies.ReleaseRollbackRequest;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/** Handles the requests about transfers and sent directories on the remote port. A grant sees only the transfers that it has started. */
final class RemoteTransfers {
    private RemoteTransfers() {}

    /** Restricts the recipients to the grant. Throws if one listed by name is outside it, rather than dropping it. */
    static SendOptions restrictToGrant(RemoteRequest request, SendOptions options) {
        Caller caller = request.caller();
        Set<String> membersInGrant = membersInGrant(request);
        for (String recipient : Selector.namesAndLabels(options.receivers())) {
            if (caller.grantSelector().isPresent() && !recipient.contains("=") && !membersInGrant.contains(recipient)) {
                throw new ForbiddenException("the grant '" + caller.grant().name() + "' includes no member "
                        + BadRequestException.quoted(recipient) + "; 'banyan member list' lists its members");
            }
        }
        return caller.restrict(options);
    }

    private static Set<String> membersInGrant(RemoteRequest request) {
        Caller caller = request.caller();
        Set<String> labelled = request.backend().group().membersWithKnownLabels();
        return request.backend().group().members().stream()
                .filter(member -> caller.grantSelector().isEmpty() || labelled.contains(member.name()))
                .filter(member -> caller.includesMember(member.labels()))
                .map(MemberInfo::name)
                .collect(Collectors.toSet());
    }

    static Route send(RemoteRequest request) {
        SendOptions options = restrictToGrant(request, SendRoutes.options(request.query()));
        Flow<ByteString, SendReport, NotUsed> transfer = request.backend()
                .transfers()
                .send(SendRoutes.name(request), options)
                .map(request::registerOwner);
        return request.port()
                .streams
                .socketUpload(RemoteWork.supervised(request, transfer).map(UploadReport::sent));
    }

    static Route list(RemoteRequest request) {
        List<TransferReport> own = request.backend().transfers().reports().stream()
                .filter(transfer -> request.port().transferOwners.isOwner(request.caller(), transfer.id()))
                .toList();
        return ok(Map.of("transfers", own));
    }

    /** Throws unless the caller's grant started the transfer. The error does not reveal whether the transfer exists. */
    static void requireOwnTransfer(RemoteRequest request) {
        if (!request.port().transferOwners.isOwner(request.caller(), id(request))) {
            throw new ForbiddenException(
                    "transfer " + id(request) + " was not started with this grant, or the node has restarted since");
        }
    }

    static Route status(RemoteRequest request) {
        return okOrExpired(request, request.backend().transfers().sendReport(id(request)));
    }

    static Route links(RemoteRequest request) {
        return request.backend().transfers().recipientProgress(id(request)).isEmpty()
                ? okOrExpired(request, Optional.empty())
                : onSuccess(request.backend().transfers().links(id(request)), Responses::ok);
    }

    static Route cancel(RemoteRequest request) {
        request.requireEmptyBody();
        return okOrExpired(request, request.backend().transfers().cancel(id(request)));
    }

    private static Route okOrExpired(RemoteRequest request, Optional<SendReport> report) {
        return report.map(Responses::ok).orElseGet(() -> notFound("transfer " + id(request) + " has expired"));
    }

    static Route releases(RemoteRequest request) {
        return onSuccess(request.backend().transfers().releases(Optional.of(SendRoutes.name(request))), answers -> {
            ReleasesReport all = ReleasesReport.of(answers);
            Set<String> membersInGrant = membersInGrant(request);
            return ok(new ReleasesReport(
                    all.versions().stream()
                            .filter(version -> membersInGrant.contains(version.member()))
                            .toList(),
                    all.silent().stream().filter(membersInGrant::contains).toList(),
                    all.members().stream().filter(membersInGrant::contains).toList()));
        });
    }

    /** Requires an explicit version, so that a repeated request cannot roll back a second time. */
    static Route rollback(RemoteRequest request) {
        String name = request.name();
        ReleaseRollbackRequest rollback = request.body(ReleaseRollbackRequest.class);
        SendOptions options = restrictToGrant(request, rollback.options());
        if (rollback.version().isEmpty()) {
            throw new OverlayException(
                    "the grant includes no deployment of " + name
                            + " for these members; to roll back a directory from 'banyan send', name its version with --version-id");
        }
        CompletionStage<SendReport> begun = requireVersionInGrant(
                        request, name, rollback.version().get())
                .thenCompose(_ -> request.backend().transfers().rollback(name, rollback.version(), options))
                .thenApply(request::registerOwner);
        request.trackAndAuditResultOf(begun);
        return onSuccess(begun, report -> complete(Responses.json(StatusCodes.ACCEPTED, report)));
    }

    /** Fails unless a member in the grant has the version, which would otherwise be fetched from outside the grant. */
    private static CompletionStage<?> requireVersionInGrant(RemoteRequest request, String name, String versionPrefix) {
        if (request.caller().grantSelector().isEmpty()) {
            return CompletableFuture.completedStage(name);
        }
        return request.backend().transfers().releases(Optional.of(name)).thenAccept(answers -> {
            Set<String> membersInGrant = membersInGrant(request);
            if (ReleasesReport.of(answers).versions().stream()
                    .filter(version -> membersInGrant.contains(version.member()))
                    .noneMatch(version -> version.version().startsWith(versionPrefix.toLowerCase(Locale.ROOT)))) {
                throw new OverlayException("no member of the grant has a version of " + name + " that begins with "
                        + BadRequestException.quoted(versionPrefix) + "; 'banyan release list " + name
                        + "' lists the versions");
            }
        });
    }
}
