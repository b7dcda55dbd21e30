package dev.banyan.bench.live.relay;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.Pause;
import dev.banyan.bench.harness.Reading;
import dev.banyan.bench.harness.WarmUp;
import dev.banyan.bench.harness.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the CPU cost of a relay. The contestants (the systems compared) take turns, one measurement each, and keep
 * their processes throughout. Compared measurements thus run at about the same time, and never on a cold JVM.
 */
public final class RelayBench {

    /** The longest wait for JIT compilation before the first cell (message size and fan-out). A Banyan node can need all of it. */
    private static final Duration FIRST_JIT_WAIT_MAX = Duration.ofSeconds(100);
    /** The longest wait for JIT compilation before each later cell. */
    private static final Duration LATER_JIT_WAIT_MAX = Duration.ofSeconds(14);
    /** How long messages are sent before each measurement starts, so that the buffers fill and the rate settles. */
    private static final Duration SETTLE_TIME = Duration.ofMillis(700);

    private final RelayOptions options;
    private final Watcher watcher;
    private int turnsDone;

    public RelayBench(RelayOptions options, Watcher watcher) {
        this.options = options;
        this.watcher = watcher;
    }

    /** Measures all cells, or throws a {@link BenchException}. */
    public RelayReport run() {
        Map<RelayOptions.CellKey, Map<String, List<RelayTurn>>> turns = new LinkedHashMap<>();
        int fanOutMax = options.cells().stream()
                .mapToInt(RelayOptions.CellKey::fanOut)
                .max()
                .orElse(1);
        try (Harness harness = new Harness()) {
            Map<String, Chain> chains = new LinkedHashMap<>();
            for (String contestant : options.contestants()) {
                reportProgress("starting " + contestant);
                chains.put(contestant, startChain(harness, contestant, fanOutMax));
            }
            options.cells().stream()
                    .sorted(Comparator.comparingInt(RelayOptions.CellKey::fanOut))
                    .forEach(key -> turns.put(key, measure(key, chains)));
        }
        return RelayReport.of(options, turns);
    }

    private static Chain startChain(Harness harness, String contestant, int fanOut) {
        return switch (contestant) {
            case RelayOptions.NIO -> SocketChain.start(harness, contestant, NioRelay::new, fanOut);
            case RelayOptions.NETTY -> SocketChain.start(harness, contestant, NettyRelay::new, fanOut);
            case RelayOptions.BANYAN -> new BanyanChain(harness, contestant, false).start(fanOut);
            case RelayOptions.BANYAN_TLS -> new BanyanChain(harness, contestant, true).start(fanOut);
            default -> throw new IllegalArgumentException("unknown system: " + contestant);
        };
    }

    private Map<String, List<RelayTurn>> measure(RelayOptions.CellKey key, Map<String, Chain> chains) {
        Map<String, List<RelayTurn>> turns = new LinkedHashMap<>();
        Duration jitWaitMax = turnsDone == 0 ? FIRST_JIT_WAIT_MAX : LATER_JIT_WAIT_MAX;
        for (Map.Entry<String, Chain> each : chains.entrySet()) {
            reportProgress("warming up " + each.getKey());
            Chain chain = each.getValue();
            chain.growTo(key.fanOut());
            chain.whileSending(key.sizeBytes(), () -> WarmUp.awaitSettled(List.of(chain.relay()), jitWaitMax));
        }
        for (int round = 1; round <= options.rounds(); round++) {
            for (Map.Entry<String, Chain> each : chains.entrySet()) {
                reportProgress(
                        each.getKey() + ", " + key.sizeBytes() + " bytes to " + key.fanOut() + ", round " + round);
                Chain chain = each.getValue();
                List<RelayTurn> contestantTurns = turns.computeIfAbsent(each.getKey(), _ -> new ArrayList<>());
                chain.whileSending(key.sizeBytes(), () -> contestantTurns.add(measureTurn(chain)));
                turnsDone++;
            }
        }
        return turns;
    }

    private RelayTurn measureTurn(Chain chain) {
        Pause.of(SETTLE_TIME);
        List<Reading<Long>> leavesBegin = chain.readLeaves();
        Reading<?> relayBegin = chain.relay().reading();
        Pause.of(options.measurementTime());
        List<Reading<Long>> leavesEnd = chain.readLeaves();
        Reading<?> relayEnd = chain.relay().reading();
        return RelayTurn.between(relayBegin, relayEnd, leavesBegin, leavesEnd);
    }

    private void reportProgress(String what) {
        watcher.progress(
                turnsDone, options.cells().size() * options.contestants().size() * options.rounds(), what);
    }
}
