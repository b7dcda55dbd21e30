package dev.banyan.server.admin.routes;

import dev.banyan.overlay.Selector;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.request.RequestValues;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The query parameters of a request. An invalid value causes a {@link BadRequestException}. */
record QueryParameters(Map<String, List<String>> values) {
    Optional<String> text(String name) {
        return Optional.ofNullable(values.get(name)).map(given -> given.getFirst());
    }

    void requireKnownAndUnrepeated(List<String> known) {
        values.forEach((name, given) -> {
            if (!known.contains(name)) {
                throw new BadRequestException("unknown parameter " + BadRequestException.quoted(name)
                        + (known.isEmpty() ? "; this path accepts no parameters" : "; this path accepts " + known));
            }
            if (given.size() > 1) {
                throw new BadRequestException("the parameter '" + name + "' is given " + given.size() + " times");
            }
        });
    }

    /** Splits the value at its commas. */
    Optional<List<String>> list(String name) {
        return text(name).map(items -> List.of(items.split(",", -1)));
    }

    /** Returns the value of a boolean parameter; false if it is absent. */
    boolean flag(String name) {
        return Boolean.parseBoolean(choice(name, "false", "true"));
    }

    Optional<Selector> selector() {
        return text(RequestValues.WHERE).map(RequestValues::selector);
    }

    /** Returns the parameter's value, which must be one of {@code allowed}; the first of them is the default. */
    String choice(String name, String... allowed) {
        List<String> choices = List.of(allowed);
        return parsed(name, "one of " + choices, text -> Optional.of(text).filter(choices::contains))
                .orElse(allowed[0]);
    }

    Optional<Integer> positiveInt(String name) {
        return parsed(
                name,
                "a positive number",
                text -> Optional.of(text)
                        .filter(digits -> digits.matches("[1-9][0-9]{0,8}"))
                        .map(Integer::valueOf));
    }

    /** Returns the parsed value; empty if the parameter is absent. Throws if the parser returns empty. */
    <T> Optional<T> parsed(String name, String expected, Function<String, Optional<T>> parser) {
        return text(name)
                .map(text -> parser.apply(text)
                        .orElseThrow(() -> new BadRequestException("the parameter '" + name + "' must be " + expected
                                + ", was " + BadRequestException.quoted(text))));
    }
}
