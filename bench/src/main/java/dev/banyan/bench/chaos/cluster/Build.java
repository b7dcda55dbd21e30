package dev.banyan.bench.chaos.cluster;

import dev.banyan.bench.harness.Installation;
import java.util.List;

/**
 * A build of Banyan, of version 0.3.0 or later.
 *
 * @param nodeOptions further options of its {@code node} command
 */
public record Build(Installation installation, List<String> nodeOptions) {}
