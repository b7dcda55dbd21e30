package dev.banyan.server.admin.routes;

import java.util.List;

/** The requests of the admin API, as error messages list them. A test compares them with the routes and the manual. */
final class AdminPaths {
    private static final String DEPLOYMENT = "/v1/deployments/NAME";
    private static final String TRANSFER = "/v1/transfers/SOURCE/INCARNATION/NUMBER";

    /** GET, without a token. */
    static final List<String> PUBLIC = List.of("/health", "/live", "/console");

    /** GET, with either token. */
    static final List<String> READ_ONLY = List.of(
            "/metrics",
            "/v1/status",
            "/v1/tree",
            "/v1/topics",
            "/v1/durable",
            "/v1/durable/purges",
            "/v1/limits",
            "/v1/journal",
            "/v1/members",
            "/v1/members/NAME/why",
            "/v1/releases",
            "/v1/storage",
            "/v1/pins",
            "/v1/deployments",
            DEPLOYMENT,
            DEPLOYMENT + "/history",
            DEPLOYMENT + "/environments",
            "/v1/images",
            "/v1/images/pushes/ID",
            "/v1/revocations",
            "/v1/state",
            "/v1/state/TABLE",
            "/v1/state/TABLE/changes",
            "/v1/transfers",
            TRANSFER,
            TRANSFER + "/members",
            TRANSFER + "/links",
            TRANSFER + "/bottleneck");

    /** GET, with the admin token. */
    static final List<String> STREAMS = List.of(
            "/v1/topics/TOPIC/messages",
            "/v1/topics/TOPIC/publish",
            "/v1/questions/TOPIC",
            "/v1/send",
            "/v1/images/push");

    /** POST. */
    static final List<String> COMMANDS = List.of(
            "/v1/send",
            "/v1/releases/NAME/rollback",
            "/v1/deploy",
            DEPLOYMENT + "/promote",
            DEPLOYMENT + "/pause",
            DEPLOYMENT + "/resume",
            DEPLOYMENT + "/rollback",
            DEPLOYMENT + "/verify",
            DEPLOYMENT + "/repair",
            DEPLOYMENT + "/remove",
            "/v1/images/remove",
            "/v1/storage/prune",
            "/v1/durable/backup",
            "/v1/fetch",
            "/v1/preload",
            "/v1/pins",
            "/v1/pins/remove",
            TRANSFER + "/limit",
            TRANSFER + "/cancel",
            "/v1/state/TABLE",
            "/v1/state/TABLE/remove",
            "/v1/questions/TOPIC",
            "/v1/answers",
            "/v1/topics/TOPIC/messages",
            "/v1/topics/TOPIC/batch",
            "/v1/topics/TOPIC/ack",
            "/v1/console",
            "/v1/limits",
            "/v1/durable/NAME/delete",
            "/v1/durable/purges",
            "/v1/reload",
            "/v1/revocations",
            "/v1/leave");

    private AdminPaths() {}

    static String readOnly() {
        return String.join(", ", READ_ONLY);
    }

    static String all() {
        return "GET " + String.join(", ", PUBLIC) + ", " + readOnly() + ", " + String.join(", ", STREAMS)
                + ", PUT /v1/send, /v1/images/push and POST " + String.join(", ", COMMANDS);
    }
}
