package dev.banyan.server.cli.transfer;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** What is piped into a command and sent as a file. The node gets the bytes themselves: it may run as another user, with other directories. */
public final class FileNames {

    private FileNames() {}

    /** Whether a file can have that name. */
    public static boolean isValid(String text) {
        try {
            Path path = Path.of(text).normalize();
            return !text.isBlank()
                    && !text.equals("..")
                    && path.getNameCount() == 1
                    && path.equals(path.getFileName())
                    && path.toString().equals(text);
        } catch (InvalidPathException e) {
            return false;
        }
    }
}
