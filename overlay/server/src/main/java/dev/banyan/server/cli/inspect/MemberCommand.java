package dev.banyan.server.cli.inspect;

import picocli.CommandLine.Command;

/** {@code banyan member}: the parent command of {@code member list} and {@code member status}. */
@Command(
        name = "member",
        description = {
            "List the members of the group, or show one.",
            "On a member, 'banyan status' shows its details and 'banyan leave' shuts it down. 'banyan revoke' excludes a member."
        },
        footer = {"banyan member list", "banyan member status web-7"},
        subcommands = {MemberListCommand.class, MemberStatusCommand.class})
public final class MemberCommand {}
