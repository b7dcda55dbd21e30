package dev.banyan.bench.harness;

import java.io.Serializable;

/**
 * A worker's result, with the worker's monotonic, CPU and compilation times when the result was produced.
 *
 * @param atNanos {@link System#nanoTime}, which all processes of a machine share
 * @param cpuNanos the worker's total CPU time, including its JIT compiler, garbage collector and child processes
 * @param compileNanos the worker's total JIT compilation time; a method is counted only when its compilation ends
 */
public record Reading<R>(R value, long atNanos, long cpuNanos, long compileNanos) implements Serializable {
    public double secondsSince(Reading<?> earlier) {
        return (atNanos - earlier.atNanos) / 1e9;
    }

    public double cpuSecondsSince(Reading<?> earlier) {
        return (cpuNanos - earlier.cpuNanos) / 1e9;
    }

    public double compilingSecondsSince(Reading<?> earlier) {
        return (compileNanos - earlier.compileNanos) / 1e9;
    }
}
