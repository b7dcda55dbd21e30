package dev.banyan.overlay.group.membership;

/** The first words of two nodes to each other, in a form that all versions read; bound to its serializer in banyan-pekko.conf. */
public interface MembershipMail {}
