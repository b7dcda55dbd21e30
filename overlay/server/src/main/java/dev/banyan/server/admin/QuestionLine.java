package dev.banyan.server.admin;

/**
 * A question that the node is asked.
 *
 * @param id to be given with the answer
 * @param question as text; what is no UTF-8 is in base64
 */
public record QuestionLine(String id, String question) {}
