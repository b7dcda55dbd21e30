package dev.banyan.bench.cli;

import dev.banyan.bench.live.fanout.PeerRehearsal;
import dev.banyan.server.CommandProvider;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Adds the demo, the simulator and the benchmarks to the {@code banyan} command. */
public final class BenchCommands implements CommandProvider {
    @Override
    public Map<String, Class<?>> commands() {
        Map<String, Class<?>> commands = new LinkedHashMap<>();
        commands.put("demo", DemoCommand.class);
        commands.put("simulate", SimulateCommand.class);
        commands.put("plan", PlanCommand.class);
        commands.put("bench", BenchCommand.class);
        return commands;
    }

    @Override
    public void warmUp(Path directory) {
        PeerRehearsal.run(directory);
    }
}
