package dev.banyan.server.admin.routes;

import dev.banyan.server.access.AuditLog;
import dev.banyan.server.access.Authenticator;
import dev.banyan.server.access.RemoteSettings;
import dev.banyan.server.access.RemoteTls;
import dev.banyan.server.admin.registry.PushRegistry;
import dev.banyan.server.admin.upload.UploadCommands;

/** The services that only the remote port uses. All are thread-safe. */
public record RemoteGateway(
        RemoteSettings settings,
        RemoteTls tls,
        Authenticator authenticator,
        AuditLog audit,
        UploadCommands uploads,
        PushRegistry registry) {}
