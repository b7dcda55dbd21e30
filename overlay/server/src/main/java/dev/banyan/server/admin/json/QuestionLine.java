package dev.banyan.server.admin.json;

/**
 * A query for a responder.
 *
 * @param id identifies the query in the response
 * @param question base64 if not UTF-8
 */
public record QuestionLine(String id, String question) {
    public static QuestionLine of(String id, byte[] question) {
        return new QuestionLine(id, Payloads.textOrBase64(question));
    }
}
