package dev.banyan.server.cli;

import dev.banyan.server.admin.json.ValueLine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan state}: the values that members of a running node's group share. */
@Command(
        name = "state",
        description = {
            "Shows and writes values that all members of a running node's group know of each other: in each table one of each member.",
            "A value stays while its node is in the group, and for banyan.state.grace after that."
        })
public final class StateCommand {
    /** Bounds what is read from a file; the node enforces banyan.state.value-limit. */
    private static final int VALUE_BYTES_MAX = 1 << 20;

    private final Console console;

    @Mixin
    private final NodeOptions node = new NodeOptions();

    StateCommand(Console console) {
        this.console = console;
    }

    /** Prints the tables. */
    @Command(name = "list", description = "Prints the names of all tables, a line for each.")
    void list(@Option(names = "--json", description = "Print one JSON array.") boolean json) {
        List<String> tables = node.client().tables();
        if (json) {
            console.printJson(tables);
        } else if (tables.isEmpty()) {
            console.note("banyan: no member has written a value; 'banyan state put TABLE VALUE' does");
        } else {
            tables.forEach(console::print);
        }
    }

    /** Prints the values in a table. */
    @Command(
            name = "get",
            description =
                    "Prints the values in a table; with MEMBER the value of that one alone. Fails if it has none.")
    void get(
            @Parameters(paramLabel = "TABLE", description = "The table.") String table,
            @Parameters(paramLabel = "MEMBER", arity = "0..1", description = "Name of a member.") @Nullable
                    String member,
            @Option(names = "--json", description = "Print one JSON array; with MEMBER one JSON object.")
                    boolean json) {
        List<ValueLine> values = node.client().values(table);
        if (member != null) {
            ValueLine value = values.stream()
                    .filter(line -> member.equals(line.member()))
                    .findFirst()
                    .orElseThrow(() -> new CommandFailedException(member + " has no value in table " + table
                            + "; 'banyan state get" + node.typed() + " " + ShellWord.of(table) + "' prints who has"));
            if (json) {
                console.printJson(value);
            } else {
                console.print(value.shown());
            }
        } else if (json) {
            console.printJson(values);
        } else if (values.isEmpty()) {
            console.note("banyan: no member has a value in table " + table);
        } else {
            Instant now = Instant.now();
            Table lines = new Table()
                    .name("member")
                    .name("value")
                    .figure("written", 0)
                    .text("", 0);
            values.forEach(value -> lines.row(List.of(
                    String.valueOf(value.member()),
                    value.shown(),
                    age(value, now) + " ago",
                    Boolean.TRUE.equals(value.alive()) ? "" : "has left")));
            lines.lines(console.resultColumns()).forEach(console::print);
        }
    }

    private static String age(ValueLine value, Instant now) {
        Duration age = Duration.between(Instant.parse(String.valueOf(value.written())), now);
        return Format.longTime(Math.max(0, age.toSeconds()));
    }

    /** Writes the node's value. */
    @Command(name = "put", description = "Writes the node's value in a table, in place of the one before.")
    void put(
            @Parameters(paramLabel = "TABLE", description = "The table; any name.") String table,
            @Parameters(paramLabel = "VALUE", arity = "0..1", description = "Any text, such as JSON.") @Nullable
                    String value,
            @Option(
                            names = "--file",
                            paramLabel = "FILE",
                            description = "Read the value from this UTF-8 file; '-' is stdin.")
                    @Nullable
                    Path file) {
        if (file != null && value == null) {
            node.client().putValue(table, read(file));
        } else if (file == null && value != null) {
            node.client().putValue(table, value);
            if (value.equals("-")) {
                console.note("banyan: stored the text '-'; to read the value from stdin, use --file - instead");
            }
        } else {
            throw new CommandFailedException("give either VALUE or --file", ExitCode.USAGE);
        }
    }

    private static String read(Path file) {
        try (InputStream in = file.toString().equals("-") ? new Stdin(System.in) : Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(VALUE_BYTES_MAX + 1);
            if (bytes.length > VALUE_BYTES_MAX) {
                throw new CommandFailedException("the value in " + file + " has more than " + VALUE_BYTES_MAX
                        + " bytes, which exceeds banyan.state.value-limit; use 'banyan send' for files");
            }
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new CommandFailedException("the value in " + file + " is not UTF-8 text; convert or encode it", e);
        } catch (IOException e) {
            throw new CommandFailedException("cannot read " + file + " (--file): " + e, e);
        }
    }

    /** Removes the node's value. */
    @Command(name = "remove", description = "Removes the node's value from a table.")
    void remove(@Parameters(paramLabel = "TABLE", description = "The table.") String table) {
        node.client().removeValue(table);
    }

    /** Prints each change. */
    @Command(
            name = "watch",
            description = "Prints what is in a table, and then each change, a line for each, until it is interrupted.")
    void watch(
            @Parameters(paramLabel = "TABLE", description = "The table.") String table,
            @Option(names = "--json", description = "Print one JSON object per line.") boolean json) {
        AdminClient client = node.client();
        boolean ended = client.readLines(client.stream(StatePath.changes(table), null), "the changes", line -> {
            show(line, json);
            return !console.outFailed();
        });
        if (ended) {
            console.note("banyan: the node has left its group");
        }
    }

    private void show(String json, boolean asItIs) throws IOException {
        ValueLine line = Json.read(json, ValueLine.class);
        if (line.error() != null) {
            throw new CommandFailedException("the changes have ended: " + line.error());
        }
        if (asItIs) {
            console.print(json);
        } else if (line.wasWritten()) {
            console.print(
                    line.member() + ": " + line.shown() + (Boolean.TRUE.equals(line.alive()) ? "" : " (has left)"));
        } else {
            console.print(line.member() + " has no value any more");
        }
    }
}
