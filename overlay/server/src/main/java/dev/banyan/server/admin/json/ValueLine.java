package dev.banyan.server.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.overlay.MemberValue;
import dev.banyan.overlay.StateChange;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * What a member has in a table, or that it has nothing there any more: then only its name is told.
 *
 * @param value as text, if it is UTF-8
 * @param base64 the value, if it is not
 * @param version grows with each value that the member writes there
 * @param written when it was, by the clock of the member's machine, ISO-8601 in UTC
 * @param alive whether it is a member of the group now
 * @param error what went wrong: the last line
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ValueLine(
        @Nullable String member,
        @Nullable String value,
        @Nullable String base64,
        @Nullable Long version,
        @Nullable String written,
        @Nullable Boolean alive,
        @Nullable String error) {
    public static ValueLine of(MemberValue<byte[]> held) {
        String text = Payloads.text(held.value());
        return new ValueLine(
                held.member(),
                text,
                text == null ? Base64.getEncoder().encodeToString(held.value()) : null,
                held.version(),
                held.written().toString(),
                held.alive(),
                null);
    }

    public static ValueLine of(StateChange<byte[]> change) {
        return change.now()
                .map(ValueLine::of)
                .orElseGet(() -> new ValueLine(change.member(), null, null, null, null, null, null));
    }

    public static ValueLine error(String sentence) {
        return new ValueLine(null, null, null, null, null, null, sentence);
    }

    /** Whether the member has a value. */
    public boolean wasWritten() {
        return version != null;
    }

    /** The value as it is shown; empty if there is none. */
    public String shown() {
        if (value != null) {
            return value;
        }
        return base64 == null ? "" : base64;
    }
}
