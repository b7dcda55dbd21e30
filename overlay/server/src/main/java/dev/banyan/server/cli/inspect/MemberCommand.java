package dev.banyan.server.cli.inspect;

import picocli.CommandLine.Command;

/** {@code banyan member}: the parent command of {@code member list}. */
@Command(
        name = "member",
        description = {
            "List the members of the group.",
            "On a member, 'banyan status' shows its details and 'banyan leave' shuts it down. 'banyan revoke' excludes a member."
        },
        footer = {"banyan member list"},
        subcommands = MemberListCommand.class)
public final class MemberCommand {}
