package dev.banyan.server.cli.messaging;

import dev.banyan.server.admin.json.ValueLine;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.Stdin;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.ShellWord;
import dev.banyan.server.cli.text.Table;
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
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan state}: reads and writes the replicated tables of a running node's group. */
@Command(
        name = "state",
        description = {
            "Read and write replicated state.",
            "Each table holds one value per member. A member writes only its own value, and reads those"
                    + " of all members. A value remains while its node is in the group, and for banyan.state.grace"
                    + " after it leaves."
        },
        footer = {"banyan state put load 0.42", "banyan state get load"})
public final class StateCommand extends AdminCommand {
    /** Bounds what is read from a file; the node enforces banyan.state.value-limit. */
    private static final int VALUE_BYTES_MAX = 1 << 20;

    @Command(
            name = "list",
            description = {"List the tables.", "Prints the name of each table in which a member has a value."},
            footer = {"banyan state list"})
    void list(@Option(names = "--json", description = "Print the result as a JSON array.") boolean json) {
        List<String> tables = node.client().state().tables();
        if (json) {
            console.printJson(tables);
        } else if (tables.isEmpty()) {
            console.notice("there are no tables; create one with 'banyan state put TABLE VALUE'");
        } else {
            tables.forEach(console::print);
        }
    }

    @Command(
            name = "get",
            description = {
                "Print the values in a table.",
                "With MEMBER, prints only that member's value, and fails if it has none or, without --json, has left the group."
            },
            footer = {"banyan state get load", "banyan state get load web-1"})
    void get(
            @Parameters(paramLabel = "TABLE", description = "The table name.") String table,
            @Parameters(paramLabel = "MEMBER", arity = "0..1", description = "The member name.") @Nullable
                    String member,
            @Option(names = "--json", description = "Print a JSON array, or a JSON object with MEMBER.") boolean json) {
        List<ValueLine> values = node.client().state().values(table);
        if (member != null) {
            ValueLine value = values.stream()
                    .filter(line -> member.equals(line.member()))
                    .findFirst()
                    .orElseThrow(() -> new CommandFailedException(
                            member + " has no value in table " + table + "; 'banyan state get" + node.asArguments()
                                    + " " + ShellWord.of(table) + "' lists the members that have one"));
            if (json) {
                console.printJson(value);
            } else if (Boolean.FALSE.equals(value.alive())) {
                throw new CommandFailedException(
                        member + " has left the group, so its value is stale; --json prints it anyway");
            } else {
                console.printExact(value.displayText());
            }
        } else if (json) {
            console.printJson(values);
        } else if (values.isEmpty()) {
            console.notice("no member has a value in table " + table);
        } else {
            Instant now = Instant.now();
            console.print(new Table<>(values)
                    .name("member", value -> String.valueOf(value.member()))
                    .name("value", ValueLine::displayText)
                    .number("written", 0, value -> age(value, now) + " ago")
                    .text("", 0, value -> Boolean.TRUE.equals(value.alive()) ? "" : "left the group"));
        }
    }

    private static String age(ValueLine value, Instant now) {
        Duration age = Duration.between(Instant.parse(String.valueOf(value.written())), now);
        return Format.duration(age);
    }

    @Command(
            name = "put",
            description = {
                "Set this node's value in a table.",
                "Replaces the previous value. The size of a value is limited to banyan.state.value-limit (16"
                        + " KiB by default)."
            },
            footer = {"banyan state put load 0.42", "uptime | banyan state put uptime --file -"})
    void put(
            @Parameters(paramLabel = "TABLE", description = "The table name.") String table,
            @Parameters(paramLabel = "VALUE", arity = "0..1", description = "Any text, such as JSON.") @Nullable
                    String value,
            @Option(
                            names = "--file",
                            paramLabel = "FILE",
                            description = "Read the value from this UTF-8 file; '-' is stdin.")
                    @Nullable
                    Path file,
            @Option(names = "--allow-empty", description = "Store an empty value instead of refusing it.")
                    boolean allowEmpty) {
        if ((file == null) == (value == null)) {
            throw CommandFailedException.usage("give either VALUE or --file");
        }
        String text = file == null ? String.valueOf(value) : read(file);
        if (text.isEmpty() && !allowEmpty) {
            throw new CommandFailedException(
                    "the value is empty, as after an unset variable or a failed command; to store it anyway, pass --allow-empty");
        }
        node.client().state().put(table, text);
        if ("-".equals(value)) {
            console.notice("stored the text '-'; to read the value from stdin, use --file - instead");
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

    @Command(
            name = "remove",
            description = {"Remove this node's value from a table.", "The values of other members are not affected."},
            footer = {"banyan state remove load"})
    void remove(@Parameters(paramLabel = "TABLE", description = "The table name.") String table) {
        node.client().state().remove(table);
    }

    @Command(
            name = "watch",
            description = {
                "Print a table's values, then follow its changes.",
                "Prints one line per value or change, until interrupted. Fails if the node stops."
            },
            footer = {"banyan state watch load --json"})
    void watch(
            @Parameters(paramLabel = "TABLE", description = "The table name.") String table,
            @Option(names = "--json", description = "Print one JSON object per line.") boolean json) {
        boolean ended = node.client().state().watch(table).forEach(line -> {
            printChange(line, json);
            return !console.outFailed();
        });
        if (ended) {
            throw new CommandFailedException("the change stream ended because the node has stopped or left its group");
        }
    }

    private void printChange(String jsonLine, boolean asJson) throws IOException {
        ValueLine line = Json.read(jsonLine, ValueLine.class);
        if (line.error() != null) {
            throw new CommandFailedException("the change stream ended: " + line.error());
        }
        if (asJson) {
            console.print(jsonLine);
        } else if (line.hasValue()) {
            console.print(line.member() + ": " + line.displayText()
                    + (Boolean.TRUE.equals(line.alive()) ? "" : " (left the group)"));
        } else {
            console.print(line.member() + " no longer has a value");
        }
    }
}
