package dev.banyan.bench.demo;

import dev.banyan.overlay.base.text.NameList;
import java.util.List;

/** Abbreviates lists of nodes for messages. */
final class Names {
    /** The most names to list in an error message or a result. */
    static final int LISTED_MAX = 8;

    private Names() {}

    /** Joins the names. More than {@code max} are cut to {@code max - 1} and a count: {@code a, b and 7 more}. */
    static String abbreviate(List<String> names, int max) {
        return NameList.abbreviated(names, names.size() <= max ? max : max - 1);
    }
}
