package dev.banyan.overlay.engine.live.core;

/** Sent by a parent to a child: states whether any member outside the child's subtree wants the messages of a topic. */
public record TopicInterest(String topic, boolean wanted) {}
