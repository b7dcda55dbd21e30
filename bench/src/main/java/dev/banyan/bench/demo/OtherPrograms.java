package dev.banyan.bench.demo;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Measures the CPU use of the other processes on this machine. Not thread-safe. */
final class OtherPrograms {
    /** A runtime image built with jlink may lack this module. */
    private static final String MODULE = "jdk.management";

    private final boolean hasModule = ModuleLayer.boot().findModule(MODULE).isPresent();

    /** Starts the first measurement interval. */
    OtherPrograms() {
        cpuShare();
    }

    /** Returns the fraction of all CPUs that other processes have used since the previous call, 0 to 1; 0 if it is unknown. */
    double cpuShare() {
        return hasModule ? Counters.cpuShare() : 0;
    }

    /** A separate class, so that it is loaded only if the module is present. */
    private static final class Counters {
        private static final OperatingSystemMXBean SYSTEM =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

        static double cpuShare() {
            double all = SYSTEM.getCpuLoad();
            double own = SYSTEM.getProcessCpuLoad();
            return all < 0 || own < 0 ? 0 : Math.max(0, all - own);
        }
    }
}
