package dev.banyan.server.cli.options;

import dev.banyan.server.cli.BaseCommand;
import picocli.CommandLine.Mixin;

/** A command that calls a running node or reads its files. It has the {@link NodeOptions} that select the node. */
public abstract class AdminCommand extends BaseCommand {
    @Mixin
    protected final NodeOptions node = new NodeOptions();
}
