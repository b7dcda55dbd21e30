package dev.banyan.bench.harness;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Helpers for the enums that list a benchmark's contestants, the systems that it measures. */
public final class Contestants {
    private Contestants() {}

    /** Returns the name on the command line and in reports. */
    public static String label(Enum<?> contestant) {
        return contestant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the constant with this label, or throws an {@link IllegalArgumentException} that lists the labels. */
    public static <T extends Enum<T>> T parse(Class<T> type, String label) {
        List<String> labels =
                Stream.of(type.getEnumConstants()).map(Contestants::label).toList();
        if (!labels.contains(label)) {
            throw new IllegalArgumentException(
                    "--contestants must be chosen from " + String.join(", ", labels) + ", was " + label);
        }
        return type.getEnumConstants()[labels.indexOf(label)];
    }

    /** Returns the problem and its remedy if a class from the Maven profile {@code peers} is missing; else empty. */
    public static Optional<String> problemIfMissing(String className) {
        return Contestants.class.getClassLoader().getResource(className.replace('.', '/') + ".class") == null
                ? Optional.of("it is not built; run the benchmark with ./banyan, or build with mvn -Ppeers")
                : Optional.empty();
    }
}
