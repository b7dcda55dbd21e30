package dev.banyan.overlay;

/**
 * The progress of one recipient that has not completed a transfer.
 *
 * @param member the recipient's name
 * @param verifiedBytes the number of bytes that it has received and verified
 */
public record MemberProgress(String member, long verifiedBytes) {}
