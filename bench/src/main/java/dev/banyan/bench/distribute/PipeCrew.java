package dev.banyan.bench.distribute;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.bench.live.Part;
import dev.banyan.bench.live.PartFleet;
import dev.banyan.bench.live.Wire;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Plain copies over sockets, in a chain or a star. */
final class PipeCrew extends Crew {
    private final Contestant shape;

    PipeCrew(Contestant shape, BenchHosts network, PartFleet fleet) {
        super(shape, network, fleet);
        this.shape = shape;
    }

    @Override
    Class<? extends Part> part() {
        return CopyPart.class;
    }

    @Override
    long send(Path file) {
        List<ObjectNode> places = new ArrayList<>();
        for (int i = 1; i < hosts.size(); i++) {
            ObjectNode details = Wire.object()
                    .put("address", network.address(i))
                    .put("path", directory(i).resolve(file.getFileName()).toString())
                    .put("bytes", file.toFile().length())
                    .put("digest", shape == Contestant.HASHING_CHAIN);
            places.add(
                    (ObjectNode) hosts.get(i).await("listen", details, PATIENCE).details());
        }
        ObjectNode order = Wire.object().put("path", file.toString());
        ArrayNode targets = order.putArray("targets");
        if (shape == Contestant.STAR) {
            places.forEach(targets::add);
        } else {
            targets.add(places.get(0));
            for (int i = 1; i < places.size(); i++) {
                hosts.get(i).await("next", places.get(i), PATIENCE);
            }
        }
        return source().await("send", order, PATIENCE).details().path("atNanos").asLong();
    }
}
