package dev.banyan.server.admin.request;

import java.util.List;

/** The body of {@code POST /v1/pins/remove}. */
@RequestBody(usage = "send {\"name\": \"model\"}; optional fields: \"to\" and \"where\"")
public record UnpinRequest(String name, RecipientFields recipients) {
    /** Returns the validated selection; empty for all members. */
    public List<String> to() {
        return recipients.options(getClass()).receivers();
    }
}
