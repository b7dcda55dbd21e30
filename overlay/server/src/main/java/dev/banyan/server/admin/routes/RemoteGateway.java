package dev.banyan.server.admin.routes;

import dev.banyan.server.access.AuditLog;
import dev.banyan.server.access.Authenticator;
import dev.banyan.server.access.GrantShares;
import dev.banyan.server.access.RemoteSettings;
import dev.banyan.server.access.RemoteTls;
import dev.banyan.server.admin.registry.PushRegistry;
import dev.banyan.server.admin.upload.UploadCommands;

/** The remote admin port's state, kept when a new ActorSystem replaces the {@link AdminServer}. Thread-safe. */
public final class RemoteGateway {
    private final RemoteSettings settings;
    private final RemoteTls tls;
    final Authenticator authenticator;
    final AuditLog audit;
    final UploadCommands uploads;
    final PushRegistry registry;
    final RemoteConsoles consoleSessions = new RemoteConsoles();
    final TransferOwners transferOwners = new TransferOwners();
    final RequestKeys idempotencyKeys = new RequestKeys();

    /** Counts and limits the running commands and WebSocket uploads of each access grant. */
    final GrantShares operations = new GrantShares(RemoteRoutes.OPERATIONS_PER_GRANT_MAX, Long.MAX_VALUE);

    public RemoteGateway(
            RemoteSettings settings,
            RemoteTls tls,
            Authenticator authenticator,
            AuditLog audit,
            UploadCommands uploads,
            PushRegistry registry) {
        this.settings = settings;
        this.tls = tls;
        this.authenticator = authenticator;
        this.audit = audit;
        this.uploads = uploads;
        this.registry = registry;
    }

    public RemoteSettings settings() {
        return settings;
    }

    public RemoteTls tls() {
        return tls;
    }
}
