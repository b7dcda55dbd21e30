package dev.banyan.server.admin.json;

/**
 * A question that the node is asked.
 *
 * @param id to be given with the answer
 * @param question as text; what is no UTF-8 is in base64
 */
public record QuestionLine(String id, String question) {
    public static QuestionLine of(String id, byte[] question) {
        return new QuestionLine(id, Payloads.textOrBase64(question));
    }
}
