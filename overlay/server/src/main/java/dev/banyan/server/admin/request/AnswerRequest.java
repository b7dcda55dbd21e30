package dev.banyan.server.admin.request;

import java.util.Optional;

/**
 * The body of {@code POST /v1/answers}.
 *
 * @param answer empty if the responder failed
 * @param error the cause of that failure
 */
@RequestBody(
        usage = "send {\"id\": \"...\", \"answer\": \"any text\"}, or \"error\": \"the cause\" in place of the answer")
public record AnswerRequest(String id, Optional<String> answer, Optional<String> error) {}
