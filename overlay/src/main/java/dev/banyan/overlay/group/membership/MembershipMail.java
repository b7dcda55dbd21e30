package dev.banyan.overlay.group.membership;

/** A discovery probe or its response, in an encoding that all versions read. banyan-pekko.conf binds its serializer. */
public interface MembershipMail {}
