package dev.banyan.bench.distribute;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.bench.live.Part;
import dev.banyan.bench.live.PartFleet;
import dev.banyan.bench.live.PartProcess;
import dev.banyan.bench.live.Reading;
import dev.banyan.bench.live.Wire;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** BitTorrent peers. */
final class SwarmCrew extends Crew {
    SwarmCrew(Contestant client, BenchHosts network, PartFleet fleet) {
        super(client, network, fleet);
    }

    @Override
    Class<? extends Part> part() {
        return SwarmPart.class;
    }

    /** All are told at once what to ask for, when the source offers it. */
    @Override
    long send(Path file) {
        ObjectNode offer = Wire.object()
                .put("client", contestant.label())
                .put("path", file.toString())
                .put("address", network.address(0));
        String torrent = source().await("seed", offer, PATIENCE)
                .details()
                .path("torrent")
                .asText();
        long begin = System.nanoTime();
        List<CompletableFuture<Reading>> asked = new ArrayList<>();
        for (int i = 1; i < hosts.size(); i++) {
            ObjectNode wish = Wire.object()
                    .put("client", contestant.label())
                    .put("torrent", torrent)
                    .put("directory", directory(i).toString());
            asked.add(hosts.get(i).ask("fetch", wish));
        }
        asked.forEach(answer -> PartProcess.join(answer, contestant.label() + ": fetch", PATIENCE));
        return begin;
    }

    @Override
    void ended() {
        PartFleet.askAll(hosts, "stop", Wire.object(), PATIENCE);
    }
}
