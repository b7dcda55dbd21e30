package dev.banyan.server.admin.json;

/**
 * A topic as this node sees it. Only on the root does {@code subscribers} cover the whole group.
 *
 * @param publishers known open publishers
 * @param subscribers subscribing members in this node's subtree, including this node
 * @param messages the number published by the known publishers; decreases when a closed publisher is forgotten
 * @param behindBytes bytes published but not yet acknowledged by all subscribers
 */
public record TopicReport(String topic, int publishers, int subscribers, long messages, long behindBytes) {}
