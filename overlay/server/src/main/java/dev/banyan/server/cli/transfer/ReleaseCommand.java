package dev.banyan.server.cli.transfer;

import picocli.CommandLine.Command;

/** {@code banyan release}: the parent command of {@code release list}. */
@Command(
        name = "release",
        description = {
            "List the versions of received directories.",
            "'banyan send' creates a release of a directory, and 'banyan rollback' returns to an earlier one."
        },
        footer = {"banyan release list"},
        subcommands = ReleaseListCommand.class)
public final class ReleaseCommand {}
