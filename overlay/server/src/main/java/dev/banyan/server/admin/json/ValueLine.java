package dev.banyan.server.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.overlay.MemberValue;
import dev.banyan.overlay.StateChange;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * One line of a JSON stream: a member's value in a state table. For a removed value, only {@code member} is set.
 *
 * @param value the value, if it is UTF-8
 * @param base64 the value in Base64, if it is not UTF-8
 * @param version increases with each write by the member
 * @param written the time of the write, by the member's clock, ISO 8601 in UTC
 * @param alive whether the member is currently in the group
 * @param error why the stream failed; set only in its last line, which has no other field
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
        String text = Payloads.utf8OrNull(held.value());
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

    public static ValueLine error(String message) {
        return new ValueLine(null, null, null, null, null, null, message);
    }

    public boolean hasValue() {
        return version != null;
    }

    /** Returns the value as text or base64; empty if there is none. */
    public String displayText() {
        if (value != null) {
            return value;
        }
        return base64 == null ? "" : base64;
    }
}
