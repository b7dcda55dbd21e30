package dev.banyan.bench.chaos.cluster;

import dev.banyan.bench.harness.Installation;
import java.util.List;

/**
 * A build of Banyan, of version 0.3.0 or later.
 *
 * @param nodeOptions additional arguments for this build's {@code banyan node} command
 */
public record Build(Installation installation, List<String> nodeOptions) {}
