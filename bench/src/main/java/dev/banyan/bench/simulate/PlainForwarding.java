package dev.banyan.bench.simulate;

import dev.banyan.tree.member.BuilderProtocol;
import dev.banyan.tree.narada.MeshView;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The quality of the paths if packets were forwarded as in the paper of NICE or Narada, instead of along Banyan's tree.
 *
 * @param nice the paths from the group's source; null unless the protocol is NICE
 * @param mesh the paths from every member; null unless the protocol is Narada
 * @param stretches the delay of each path divided by the direct delay; empty for other protocols
 */
@SuppressWarnings("ArrayRecordComponent") // an internal carrier that is never compared; a copy would be wasted
record PlainForwarding(@Nullable PathMetrics nice, @Nullable MeshMetrics mesh, double[] stretches) {
    static PlainForwarding of(
            BuilderProtocol protocol, SimulationWorld world, SortedMap<NodeId, WatchedBuilder> builders) {
        if (protocol == BuilderProtocol.NICE) {
            PathQuality paths = PathQuality.of(world.topology(), world.source(), NicePaths.of(builders));
            return new PlainForwarding(paths.metrics(), null, paths.stretches());
        }
        List<MeshView> views = builders.values().stream()
                .map(WatchedBuilder::mesh)
                .flatMap(Optional::stream)
                .toList();
        if (views.isEmpty()) {
            return new PlainForwarding(null, null, new double[0]);
        }
        MeshQuality mesh = MeshQuality.of(world.topology(), new MeshPaths(views));
        return new PlainForwarding(null, mesh.metrics(), mesh.relativeDelays());
    }
}
