package dev.banyan.server.cli.transfer;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** Validates the file names that users give. */
public final class FileNames {

    private FileNames() {}

    /** Returns whether the text is a file name without a path. */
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
