package dev.banyan.bench.chaos.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.banyan.bench.chaos.history.Result;

/** The result of a command or request, with its standard output or body. */
public record Reply(Result result, String output) {
    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    /** Returns the output as JSON; a {@link MissingNode} if it is not JSON. */
    public JsonNode json() {
        return parse(output);
    }

    /** Returns text as JSON; a {@link MissingNode} if it is not JSON, as when a kill has truncated it. */
    public static JsonNode parse(String text) {
        try {
            return MAPPER.readTree(text);
        } catch (JsonProcessingException e) {
            return MissingNode.getInstance();
        }
    }

    /** Returns the reply for an operation that may or may not have taken effect. */
    static Reply unknown(String reason) {
        return new Reply(new Result(Result.UNKNOWN, reason), "");
    }
}
