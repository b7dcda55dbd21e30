package dev.banyan.bench.demo;

import java.util.List;

/**
 * The result of the demo.
 *
 * @param problems the reasons for a failure, for the user; empty if the demo succeeded
 */
public record DemoOutcome(DemoReport report, List<String> problems) {
    public DemoOutcome {
        problems = List.copyOf(problems);
    }
}
