package dev.banyan.bench.live.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/** A member in a program that does nothing else. */
public final class LibraryMember extends MemberProcess {
    private static final String MEMBER = "member at ";

    private final Path log;

    /** @param first where the first member is; empty for the first one itself */
    LibraryMember(String name, String mainClass, String first, Path directory) throws IOException {
        super(name, command(name, mainClass, first), directory.resolve(name + ".log"));
        log = directory.resolve(name + ".log");
    }

    private static List<String> command(String name, String mainClass, String first) {
        List<String> words = new ArrayList<>(Installation.java(mainClass));
        words.add(name);
        if (!first.isEmpty()) {
            words.add(first);
        }
        return words;
    }

    /** For the program: tells that it is a member, and stays. */
    public static void stay(String address) throws InterruptedException {
        System.out.println(MEMBER + address);
        new CountDownLatch(1).await();
    }

    @Override
    Optional<String> memberAddress() throws IOException {
        String written = Files.readString(log);
        // The last line may be incomplete.
        return written.lines()
                .filter(line -> line.startsWith(MEMBER) && written.contains(line + "\n"))
                .map(line -> line.substring(MEMBER.length()))
                .findFirst();
    }
}
