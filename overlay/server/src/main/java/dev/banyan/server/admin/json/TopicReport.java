package dev.banyan.server.admin.json;

/**
 * A topic of the group as the node sees it; the root of the tree sees all members.
 *
 * @param publishers that are open, as far as the node knows
 * @param subscribers members that subscribe: the node and those below it in the tree
 * @param messages published so far by the publishers that the node knows; falls when one that has closed is forgotten
 * @param behindBytes published, but not yet known to be at all subscribers
 */
public record TopicReport(String topic, int publishers, int subscribers, long messages, long behindBytes) {}
