package dev.banyan.bench.live;

/**
 * The machine of a measurement. Figures from different machines are not comparable.
 *
 * @param processors the number of CPUs that the JVM may use
 */
public record Machine(int processors, String java, String os) {
    public static Machine current() {
        return new Machine(
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("java.version", "unknown"),
                System.getProperty("os.name", "unknown") + " " + System.getProperty("os.version", "") + " "
                        + System.getProperty("os.arch", ""));
    }
}
