package dev.banyan.bench.live.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/** The convention by which a measured application that embeds a library, such as {@link EmbeddedMain}, reports that it has joined. */
public final class LibraryMember {
    private static final String JOINED = "member at ";

    private LibraryMember() {}

    /** Prints the member's address, and blocks until the process is killed. */
    public static void announceAndIdle(String address) throws InterruptedException {
        System.out.println(JOINED + address);
        new CountDownLatch(1).await();
    }

    /** Returns the address that a member has printed to its log; empty until it has joined. */
    static Optional<String> address(Path log) throws IOException {
        String written = Files.readString(log);
        // The last line may be incomplete.
        return written.lines()
                .filter(line -> line.startsWith(JOINED) && written.contains(line + "\n"))
                .map(line -> line.substring(JOINED.length()))
                .findFirst();
    }
}
