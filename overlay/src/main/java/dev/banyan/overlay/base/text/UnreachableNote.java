package dev.banyan.overlay.base.text;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The warning that a report omits unreachable members, which the command's selector may match.
 */
public enum UnreachableNote {
    /** For deployments and pushed images. */
    CATCH_UP("targets catch up when they return"),
    /** For transfers. */
    REPEAT("if they need the content, repeat the command when they return");

    private static final int NAMES_MAX = 10;

    private final String advice;

    UnreachableNote(String advice) {
        this.advice = advice;
    }

    /** Returns the notes, followed by the warning unless the report lists every unreachable member. */
    public List<String> appendTo(List<String> notes, List<String> unreachable, Collection<String> listed) {
        Set<String> names = new TreeSet<>(listed);
        List<String> omitted =
                unreachable.stream().filter(name -> !names.contains(name)).toList();
        return omitted.isEmpty()
                ? notes
                : Stream.concat(
                                notes.stream(),
                                Stream.of("unreachable and not counted: " + NameList.abbreviated(omitted, NAMES_MAX)
                                        + "; " + advice))
                        .toList();
    }
}
