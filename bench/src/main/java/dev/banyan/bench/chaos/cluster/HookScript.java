package dev.banyan.bench.chaos.cluster;

import dev.banyan.bench.harness.JsonTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The shell script that all nodes run as their hooks and health check. The first line of the received file (its label) decides the
 * result: a label that ends in {@code broken} fails the hook, and one that ends in {@code unhealthy} fails the health
 * check. The label of a directory is in its file {@code VERSION}.
 *
 * @param stepLog lists all nodes' hook and after-healthy runs, in order, as {@code NODE PROGRAM ROLLBACK LABEL}
 */
record HookScript(Path file, Path stepLog) {
    private static final String TEXT = """
            program=$1 node=$2 own_log=$3 step_log=$4 file=$BANYAN_PATH
            [ ! -d "$file" ] || file=$file/VERSION
            read -r label <"$file" || exit 0
            [ "$program" != hook ] || echo "$BANYAN_NAME $BANYAN_DIGEST $label" >>"$own_log"
            [ "$program" = health-check ] || echo "$node $program ${BANYAN_ROLLBACK:-false} $label" >>"$step_log"
            case "$program $label" in hook*broken | health-check*unhealthy) exit 1 ;; esac
            """;

    void write() throws IOException {
        Files.writeString(file, TEXT);
    }

    /** Returns the configuration lines that make a node run this script. */
    List<String> settings(Node node) {
        return Stream.of("hook", "health-check", "after-healthy")
                .map(program -> "banyan.receive." + program + " = "
                        + JsonTrees.tree(List.of(
                                "/bin/sh",
                                file.toString(),
                                program,
                                node.name(),
                                node.hookLog().toString(),
                                stepLog.toString())))
                .toList();
    }
}
