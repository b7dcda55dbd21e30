package dev.banyan.server.admin.request;

/** The body of {@code POST /v1/transfers/ID/limit}. */
@RequestBody(usage = "send {\"limit\": \"40mbit\"}, or \"0\" for no limit")
public record TransferLimitRequest(String limit) {
    /** Returns the validated limit; 0 for none. */
    public long bitsPerSecond() {
        return RequestValues.rate("limit", limit);
    }
}
