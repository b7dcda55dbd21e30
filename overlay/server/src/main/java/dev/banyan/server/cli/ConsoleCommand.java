package dev.banyan.server.cli;

import dev.banyan.server.admin.json.ConsoleCode;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code banyan console}: opens the page on which a running node shows its group. */
@Command(
        name = "console",
        description = {
            "Prints the address of a running node's console, and opens it where there is a desktop. It shows the tree, files on their way,"
                    + " topics, shared values and the journal, changes limits and sends files.",
            "The address works once. The browser that has opened it can use the console for 12 hours, as long as the node runs."
        })
public final class ConsoleCommand implements Runnable {
    private static final int SECONDS_OF_A_MINUTE = 60;

    private final Console console;

    @Option(names = "--read-only", description = "For a console that changes nothing.")
    private boolean readOnly;

    @Option(names = "--no-browser", description = "Only print the address.")
    private boolean noBrowser;

    @Mixin
    private final NodeOptions node = new NodeOptions();

    ConsoleCommand(Console console) {
        this.console = console;
    }

    @Override
    public void run() {
        AdminClient client = node.client();
        ConsoleCode code = client.consoleCode(readOnly);
        String address = "http://" + client.address() + code.path();
        console.print(address);
        List<String> opener = noBrowser || !console.outIsTerminal()
                ? List.of()
                : Browser.opener(System.getProperty("os.name", ""), System.getenv());
        Path page = client.stateFile("console.html");
        if (opener.isEmpty() || !Browser.open(opener, page, address)) {
            console.note("open it in a browser within " + code.validSeconds() / SECONDS_OF_A_MINUTE
                    + " minutes; it works once");
        }
    }
}
