package dev.banyan.bench.harness;

import java.util.ArrayList;
import java.util.List;

/** How a worker's JVM is started: its options, and its runner (the command prefix that selects a host). */
public record Jvm(List<String> options, List<String> runner) {
    /** Disables the optimizing compiler in an unmeasured process, to leave the CPUs to the measured processes. */
    public static final String C1_ONLY = "-XX:TieredStopAtLevel=1";

    /** Netty's default leak detection samples one buffer in 128, which takes 2 to 3 % of a relay's CPU time. */
    private static final String FEW_LEAK_SAMPLES = "-Dio.netty.leakDetection.samplingInterval=4096";

    /** Returns an untuned JVM with only the given options, like that of an application that embeds Banyan. */
    public static Jvm plain(String... options) {
        return new Jvm(List.of(options), List.of());
    }

    /** Returns a JVM with the options and CDS archive of {@code banyan node}, but not its heap sizes. */
    public static Jvm tuned(String... options) {
        List<String> all = new ArrayList<>(List.of("-XX:+UseSerialGC", FEW_LEAK_SAMPLES));
        all.addAll(List.of(launcherOptions("banyan.bench.jvm")));
        String archive = System.getProperty("banyan.classes");
        if (archive != null) {
            all.addAll(List.of(
                    "-XX:SharedArchiveFile=" + archive,
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:ArchiveRelocationMode=0"));
        }
        all.addAll(List.of(options));
        return new Jvm(all, List.of());
    }

    /** Like {@link #tuned}, with the heap sizes of {@code banyan node}. */
    public static Jvm asNode() {
        return tuned(launcherOptions("banyan.bench.heap"));
    }

    /** Returns a copy that runs on another host. The runner must exec its command, so that the worker keeps the pid. */
    public Jvm on(List<String> hostRunner) {
        return new Jvm(options, hostRunner);
    }

    /** The {@code banyan} script passes JVM options in system properties, separated by semicolons. */
    private static String[] launcherOptions(String property) {
        String options = System.getProperty(property);
        return options == null ? new String[0] : options.split(";");
    }
}
