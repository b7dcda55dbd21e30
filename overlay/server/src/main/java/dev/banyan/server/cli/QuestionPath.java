package dev.banyan.server.cli;

/** The paths of questions in the admin interface. */
final class QuestionPath {
    static final String ANSWERS = "/v1/answers";

    private QuestionPath() {}

    /** @param topic any text; it is one segment of the path */
    static String of(String topic) {
        return "/v1/questions/" + TopicPath.segment(topic);
    }
}
