package dev.banyan.server.admin.request;

import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.SendOptions.Allow;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Converts between {@link SendOptions#allowed} and the field or parameter {@code allow}, whose values match the {@code --allow-*} options. */
public final class AllowField {
    private AllowField() {}

    /** Returns the field's value. Omits the field if nothing is allowed, because older nodes do not know it. */
    public static Optional<List<String>> of(SendOptions options) {
        return RequestValues.onlyIf(
                !options.allowed().isEmpty(),
                options.allowed().stream().sorted().map(AllowField::wireName).toList());
    }

    /** Adds the named conditions to the allowed ones. Throws {@link BadRequestException} for an unknown name. */
    public static SendOptions apply(Optional<List<String>> names, SendOptions options) {
        return options.allowing(
                names.orElse(List.of()).stream().map(AllowField::parse).toArray(Allow[]::new));
    }

    private static Allow parse(String text) {
        return Arrays.stream(Allow.values())
                .filter(condition -> wireName(condition).equals(text))
                .findFirst()
                .orElseThrow(() -> new BadRequestException("'allow' may contain only "
                        + Arrays.stream(Allow.values())
                                .map(AllowField::wireName)
                                .toList() + ", but contains "
                        + BadRequestException.quoted(text)));
    }

    private static String wireName(Allow condition) {
        return condition.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
