package dev.banyan.server.http;

import dev.banyan.overlay.base.platform.ProcFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Finds the user that owns a TCP socket on this machine, in Linux's tables in {@code /proc/net}. Blocking. */
final class SocketOwners {
    /** The tables are read repeatedly, because one read can miss a socket while other sockets are being closed. */
    private static final int READS_MAX = 3;

    private static final int LOCAL_COLUMN = 1;
    private static final int REMOTE_COLUMN = 2;
    private static final int UID_COLUMN = 7;
    private static final int INODE_COLUMN = 9;
    private static final int WORD_DIGITS = 8;

    private SocketOwners() {}

    /** The user ID of the socket that is bound to {@code local} and connected to {@code remote}; empty if the system does not report it. */
    static OptionalInt uid(InetSocketAddress local, InetSocketAddress remote) {
        for (int read = 0; read < READS_MAX; read++) {
            // An IPv6 socket can be connected to an IPv4 address.
            for (String table : List.of("net/tcp", "net/tcp6")) {
                OptionalInt uid = ProcFiles.path(table)
                        .map(file -> find(file, local, remote))
                        .orElse(OptionalInt.empty());
                if (uid.isPresent()) {
                    return uid;
                }
            }
        }
        return OptionalInt.empty();
    }

    private static OptionalInt find(Path table, InetSocketAddress local, InetSocketAddress remote) {
        String port = ":%04X ".formatted(local.getPort());
        try (Stream<String> lines = Files.lines(table)) {
            return lines.filter(line -> line.contains(port))
                    .map(line -> line.strip().split(" +", -1))
                    // A socket that its process has closed has no inode, and is listed as owned by root.
                    .filter(fields -> !fields[INODE_COLUMN].equals("0")
                            && parseAddress(fields[LOCAL_COLUMN]).equals(local)
                            && parseAddress(fields[REMOTE_COLUMN]).equals(remote))
                    .mapToInt(fields -> Integer.parseUnsignedInt(fields[UID_COLUMN]))
                    .findFirst();
        } catch (IOException | UncheckedIOException absent) {
            return OptionalInt.empty();
        }
    }

    /** Parses {@code ADDRESS:PORT}, where the address consists of 32-bit words in the machine's byte order. */
    private static InetSocketAddress parseAddress(String text) {
        int colon = text.indexOf(':');
        ByteBuffer bytes = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
        for (int at = 0; at < colon; at += WORD_DIGITS) {
            bytes.putInt(HexFormat.fromHexDigits(text, at, at + WORD_DIGITS));
        }
        try {
            return new InetSocketAddress(
                    InetAddress.getByAddress(bytes.array()), HexFormat.fromHexDigits(text, colon + 1, text.length()));
        } catch (UnknownHostException e) {
            throw new UncheckedIOException(e);
        }
    }
}
