package dev.banyan.overlay.live.core;

/** Whether a topic is wanted through a link. */
public record TopicInterest(String topic, boolean wanted) {}
