package dev.banyan.tree.actor;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The wire format of sealed families of records. A record is an array of its components. A member of a family is an array of its wire name and that
 * array. Class names from the wire are never looked up.
 *
 * @param kinds all members of all families
 * @param substitutes the types that are written as another record
 */
public record MessageSchema(List<Kind> kinds, List<Substitute<?, ?>> substitutes) {
    /**
     * A member of a family.
     *
     * @param name its wire name, which never changes and is never reused
     */
    public record Kind(Class<?> type, String name) {}

    /** A type whose wire form is another record. */
    public record Substitute<T, W>(Class<T> type, Class<W> wireType, Function<T, W> toWire, Function<W, T> fromWire) {
        Object write(Object value) {
            return toWire.apply(type.cast(value));
        }

        Object read(Object wire) {
            return fromWire.apply(wireType.cast(wire));
        }
    }

    /** @throws IllegalArgumentException if a family has a member without a wire name */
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
