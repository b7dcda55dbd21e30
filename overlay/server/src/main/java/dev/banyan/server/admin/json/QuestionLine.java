package dev.banyan.server.admin.json;

/**
 * A member's query, as the node forwards it to the admin client that has registered to answer such queries.
 *
 * @param id identifies the query in the response
 * @param question the payload as text, or in base64 if it is not UTF-8
 */
public record QuestionLine(String id, String question) {
    public static QuestionLine of(String id, byte[] question) {
        return new QuestionLine(id, Payloads.textOrBase64(question));
    }
}
