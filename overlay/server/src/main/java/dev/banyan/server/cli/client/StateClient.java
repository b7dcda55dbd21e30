package dev.banyan.server.cli.client;

import dev.banyan.server.admin.json.ValueLine;
import dev.banyan.server.admin.request.EmptyRequest;
import dev.banyan.server.admin.request.PutValueRequest;
import java.util.List;

/** The admin API calls for replicated state. See {@link AdminClient} for threads and errors. */
public record StateClient(AdminClient connection) {

    record Tables(List<String> tables) {
        Tables {
            tables = List.copyOf(tables);
        }
    }

    record Values(List<ValueLine> values) {
        Values {
            values = List.copyOf(values);
        }
    }

    /** Returns the names of the tables in which at least one member has a value. */
    public List<String> tables() {
        return connection.get("/v1/state", Tables.class).tables();
    }

    /** Returns the values in a table, sorted by member. */
    public List<ValueLine> values(String table) {
        return connection.get(path(table), Values.class).values();
    }

    /** Sets the node's own value. */
    public void put(String table, String value) {
        connection.post(path(table), new PutValueRequest(value));
    }

    /** Removes the node's own value. */
    public void remove(String table) {
        connection.post(path(table) + "/remove", new EmptyRequest());
    }

    /** Streams the current values and then each change, as {@link ValueLine}s. */
    public LineStream watch(String table) {
        return connection.openLines(path(table) + "/changes", "the change stream");
    }

    private static String path(String table) {
        return "/v1/state/" + UrlText.segment(table);
    }
}
