package dev.banyan.server.cli;

/** The paths of tables in the admin interface. */
final class StatePath {
    static final String TABLES = "/v1/state";

    private StatePath() {}

    /** @param table any text; it is one segment of the path */
    static String of(String table) {
        return TABLES + "/" + TopicPath.segment(table);
    }

    static String remove(String table) {
        return of(table) + "/remove";
    }

    static String changes(String table) {
        return of(table) + "/changes";
    }
}
