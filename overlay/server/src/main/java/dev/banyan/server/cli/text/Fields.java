package dev.banyan.server.cli.text;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The details of one object, as a line of name and value for each field. */
public final class Fields {
    private final List<List<String>> rows = new ArrayList<>();

    /** Adds a field, unless its value is null or empty. */
    public Fields add(String name, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            rows.add(List.of(name, value));
        }
        return this;
    }

    /** Returns the lines, with the values aligned. */
    public List<String> lines() {
        return Columns.lines(Columns.left(2), rows);
    }
}
