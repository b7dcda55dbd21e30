package dev.banyan.tree.actor;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The wire format of message families. A <i>family</i> is a sealed interface, and its <i>kinds</i> are the records that
 * implement it. A record is encoded as an array of its components. A kind is encoded as a two-element array: its wire
 * name, and the array of its components. A decoder accepts only the listed wire names, and never loads a class by a
 * name that it has received.
 *
 * @param kinds all kinds of all families
 * @param substitutes the types that are converted to another type for encoding
 */
public record MessageSchema(List<Kind> kinds, List<Substitute<?, ?>> substitutes) {
    /**
     * A record type that implements a family's interface.
     *
     * @param name the type's wire name, which never changes and is never reused
     */
    public record Kind(Class<?> type, String name) {}

    /** A type whose wire form is another type. */
    public record Substitute<T, W>(Class<T> type, Class<W> wireType, Function<T, W> toWire, Function<W, T> fromWire) {
        Object convertToWire(Object value) {
            return toWire.apply(type.cast(value));
        }

        Object convertFromWire(Object wire) {
            return fromWire.apply(wireType.cast(wire));
        }
    }

    /**
     * Validates the schema.
     *
     * @throws IllegalArgumentException if a family has a record without a wire name
     */
    public MessageSchema {
        kinds = List.copyOf(kinds);
        substitutes = List.copyOf(substitutes);
        Set<Class<?>> named = new HashSet<>();
        Set<Class<?>> families = new HashSet<>();
        for (Kind kind : kinds) {
            named.add(kind.type());
            families.add(kind.type().getEnclosingClass());
        }
        for (Class<?> family : families) {
            for (Class<?> member : family.getPermittedSubclasses()) {
                if (!named.contains(member)) {
                    throw new IllegalArgumentException(member + " has no wire name");
                }
            }
        }
    }
}
