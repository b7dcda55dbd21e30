package dev.banyan.bench.live.fetch;

import dev.banyan.bench.live.Bounds;
import dev.banyan.bench.live.Programs;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * What {@code bench fetch} measures.
 *
 * @param sizeBytes of the file; 1 MiB to 16 GiB. {@link Case#RANGES} uses half of it
 * @param layers of the image; 1 to 1,000
 * @param rounds measurements after one warm-up; 1 to 100
 */
public record FetchBenchOptions(List<Case> cases, long sizeBytes, int layers, int rounds) {
    /** A group of measurements that share their nodes. */
    public enum Case {
        GET("nginx curl openssl"),
        SEND("cmp"),
        RANGES("nginx curl"),
        IMAGE("docker-registry skopeo");

        private final String programs;

        Case(String programs) {
            this.programs = programs;
        }

        /** Returns the programs that this case needs and that are not installed. */
        public List<String> missingPrograms() {
            return Stream.of(programs.split(" "))
                    .filter(name -> Programs.find(name).isEmpty())
                    .toList();
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public FetchBenchOptions {
        cases = cases.stream().distinct().toList();
        Bounds.requireBetween("--size", 1 << 20, 16L << 30, sizeBytes);
        Bounds.requireBetween("--layers", 1, 1000, layers);
        Bounds.requireBetween("--rounds", 1, 100, rounds);
    }
}
