package dev.banyan.server.admin.json;

/**
 * A topic that is in use.
 *
 * @param publishers known open publishers
 * @param subscribers subscribing members
 * @param messages the number published since the topic last came into use
 * @param behindBytes bytes published but not yet acknowledged by all subscribers
 * @param wholeGroup whether the figures are those of the root; otherwise they cover only this node's subtree
 */
public record TopicReport(
        String topic, int publishers, int subscribers, long messages, long behindBytes, boolean wholeGroup) {}
