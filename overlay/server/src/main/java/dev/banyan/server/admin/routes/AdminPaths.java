package dev.banyan.server.admin.routes;

/** The paths of the admin interface as a refusal lists them for whoever has no manual at hand. */
final class AdminPaths {
    /** What the token of banyan.admin.read-token-file opens. */
    static final String READING =
            "/metrics, /v1/status, /v1/tree, /v1/topics, /v1/limits, /v1/journal, /v1/members, /v1/members/NAME/why, /v1/state,"
                    + " /v1/state/TABLE and the same with /changes, /v1/transfers,"
                    + " /v1/transfers/SOURCE/INCARNATION/NUMBER and the same with /members";

    static final String ALL =
            "GET /health, /console, " + READING + ", /v1/topics/TOPIC/messages and /v1/topics/TOPIC/publish,"
                    + " /v1/questions/TOPIC, and"
                    + " POST /v1/send, /v1/console, /v1/state/TABLE and the same with /remove, /v1/questions/TOPIC, /v1/answers, /v1/fetch, /v1/preload, /v1/limits, /v1/reload, /v1/leave and /v1/transfers/SOURCE/INCARNATION/NUMBER/limit or /cancel";

    private AdminPaths() {}
}
