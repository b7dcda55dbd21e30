package dev.banyan.bench.distribute;

import dev.banyan.bench.live.Part;
import dev.banyan.bench.live.PartFleet;
import dev.banyan.bench.live.Pause;
import dev.banyan.bench.live.Wire;
import dev.banyan.bench.live.node.Installation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Standalone nodes as {@code banyan init} and {@code banyan join} set them up: with TLS, signatures and default settings. */
final class InstalledCrew extends Crew {
    /** Keeps the CPU time of the nodes' start out of the transfer. */
    private static final Duration SETTLE = Duration.ofSeconds(5);

    /** The hosts of a site share an address, so each has its own ports. */
    private static final int FIRST_PORT = 7360;

    private static final int PORT_STEP = 20;

    private final Installation installation;

    InstalledCrew(Contestant contestant, Installation installation, BenchHosts network, PartFleet fleet) {
        super(contestant, network, fleet);
        this.installation = installation;
    }

    @Override
    Class<? extends Part> part() {
        return InstalledPart.class;
    }

    @Override
    Path directory(int host) {
        return state(host).resolve("received");
    }

    @Override
    void form() {
        start(0, "init");
        source().await("tree", Map.of("size", 1), PATIENCE);
        String token = network.run(0, installation.banyan("token", "create", "--quiet", "--node", config(0)))
                .strip();
        for (int host = 1; host < hosts.size(); host++) {
            start(host, "join", token);
        }
        source().await("tree", Map.of("size", hosts.size()), PATIENCE);
        Pause.of(SETTLE);
    }

    private void start(int host, String... setup) {
        int port = FIRST_PORT + PORT_STEP * host;
        String home = state(host).toString();
        List<String> command = new ArrayList<>(installation.banyan(setup));
        command.addAll(List.of(
                "--name",
                StandaloneGroup.name(host),
                "--address",
                network.address(host) + ":" + port,
                "--directory",
                home));
        network.site(host).ifPresent(site -> command.addAll(List.of("--label", "site=" + site)));
        network.run(host, command);
        List<String> node = installation.banyan("node", "--config", config(host), "--set", "banyan.admin.port=0");
        hosts.get(host).await("start", new InstalledPart.Node(node, home), PATIENCE);
    }

    private String config(int host) {
        return state(host).resolve("node.conf").toString();
    }

    @Override
    long send(Path file) {
        return source().await("send", Map.of("file", file.toString()), PATIENCE)
                .details()
                .path("atNanos")
                .asLong();
    }

    @Override
    void end() {
        PartFleet.askAll(hosts, "stop", Wire.object(), PATIENCE);
        super.end();
    }
}
