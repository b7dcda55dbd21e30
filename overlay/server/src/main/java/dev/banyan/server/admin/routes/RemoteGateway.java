package dev.banyan.server.admin.routes;

import dev.banyan.server.access.AuditLog;
import dev.banyan.server.access.Authenticator;
import dev.banyan.server.access.RemoteSettings;
import dev.banyan.server.access.RemoteTls;
import dev.banyan.server.access.http.RemoteRoute;
import dev.banyan.server.admin.upload.UploadCommands;
import java.util.List;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;

/** The state of the remote port that outlasts a server, which is replaced with the node's ActorSystem. Thread-safe. */
public final class RemoteGateway {
    private final RemoteSettings settings;
    private final RemoteTls tls;
    private final Authenticator authenticator;
    private final AuditLog audit;
    private final UploadCommands uploads;
    private final Function<ActorSystem<?>, List<RemoteRoute>> features;
    private final RemoteConsoles consoles = new RemoteConsoles();
    private final TransferOwners transfers = new TransferOwners();
    private final RequestKeys keys = new RequestKeys();
    private final GrantShares operations = new GrantShares(RemoteRoutes.OPERATIONS_PER_GRANT_MAX, Long.MAX_VALUE);

    /** @param features returns the routes that other packages add to the table; called once per server, at its first connection */
    public RemoteGateway(
            RemoteSettings settings,
            RemoteTls tls,
            Authenticator authenticator,
            AuditLog audit,
            UploadCommands uploads,
            Function<ActorSystem<?>, List<RemoteRoute>> features) {
        this.settings = settings;
        this.tls = tls;
        this.authenticator = authenticator;
        this.audit = audit;
        this.uploads = uploads;
        this.features = features;
    }

    public RemoteSettings settings() {
        return settings;
    }

    public RemoteTls tls() {
        return tls;
    }

    Authenticator authenticator() {
        return authenticator;
    }

    AuditLog audit() {
        return audit;
    }

    Function<ActorSystem<?>, List<RemoteRoute>> features() {
        return features;
    }

    UploadCommands uploads() {
        return uploads;
    }

    RemoteConsoles consoles() {
        return consoles;
    }

    RequestKeys keys() {
        return keys;
    }

    /** The commands and WebSocket uploads in progress. */
    GrantShares operations() {
        return operations;
    }

    TransferOwners transfers() {
        return transfers;
    }
}
