package dev.banyan.server.cli.download;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.AtomicRenamer;
import dev.banyan.overlay.base.platform.Permissions;
import dev.banyan.overlay.base.platform.SparseOutputStream;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Threads;
import dev.banyan.server.cli.transfer.FileNames;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The destination of a download: stdout, a device or pipe, or a file that appears atomically. One thread writes; any
 * thread may close it.
 */
final class ContentTarget implements AutoCloseable {
    private final @Nullable Path file;
    private final @Nullable Path tempFile;
    private volatile OutputStream out;
    private final Optional<String> expectedDigest;
    private final MessageDigest hasher = Sha256.create();
    private @Nullable String actualDigest;
    private long bytes;
    private volatile boolean closed;

    /** Closes this target when a signal ends the process, so that a resumable file is kept. */
    private final Thread shutdownHook = new Thread(this::close);

    private @Nullable PartialFile partial;
    private Consumer<String> userNotices = _ -> {};

    /** The content version to record when {@link #close} keeps an incomplete file; null if that file is to be deleted. */
    private @Nullable String resumableVersion;

    private boolean hasShutdownHook;

    private ContentTarget(
            @Nullable Path file, @Nullable Path tempFile, OutputStream out, Optional<String> expectedDigest) {
        this.file = file;
        this.tempFile = tempFile;
        this.out = out;
        this.expectedDigest = expectedDigest;
    }

    /** @param expectedDigest the expected digest, as {@code sha256:HEX} */
    static ContentTarget stdout(OutputStream stdout, Optional<String> expectedDigest) {
        return new ContentTarget(null, null, stdout, expectedDigest);
    }

    /**
     * Like {@link #stdout}, but writes to a file. If it replaces a file that this user owns, the permissions are kept.
     *
     * @param isPrivate whether a new file is accessible only to its owner
     */
    static ContentTarget file(Path file, Optional<String> expectedDigest, boolean isPrivate) {
        FileNames.violation(String.valueOf(file.getFileName())).ifPresent(rule -> {
            throw new CommandFailedException("cannot write " + file + " (-o): " + rule);
        });
        Path absolute = resolveLink(file.toAbsolutePath().normalize());
        if (Files.isDirectory(absolute)) {
            throw new CommandFailedException(file + " is a directory (-o); give a file name");
        }
        if (Files.exists(absolute) && !Files.isRegularFile(absolute)) {
            return device(absolute, expectedDigest);
        }
        // Use a random name. The target's name may be too long to extend, and containers that share a volume can have
        // equal process IDs.
        Path tempFile = absolute.resolveSibling(
                ".banyan-" + Long.toHexString(ThreadLocalRandom.current().nextLong()) + ".part");
        try {
            boolean isRestricted = isPrivate
                    || (Files.exists(absolute)
                            && Permissions.arePosix(absolute)
                            && !Permissions.isReadableByAll(absolute));
            OutputStream out =
                    SparseOutputStream.appendingTo(isRestricted ? Permissions.createPrivateFile(tempFile) : tempFile);
            // A signal can end the process without a call to close().
            tempFile.toFile().deleteOnExit();
            return new ContentTarget(absolute, tempFile, out, expectedDigest);
        } catch (IOException e) {
            throw new CommandFailedException(
                    "cannot create a temporary file next to " + file + " (-o): " + e.getMessage(), e);
        }
    }

    /** Resolves a symbolic link, so that its target is replaced instead of the link. */
    private static Path resolveLink(Path file) {
        try {
            return Files.exists(file) ? file.toRealPath() : file;
        } catch (IOException e) {
            throw new CommandFailedException("cannot resolve " + file + " (-o): " + e.getMessage(), e);
        }
    }

    /** Writes to a device or a pipe directly, since it cannot be replaced. */
    private static ContentTarget device(Path device, Optional<String> expectedDigest) {
        try {
            return new ContentTarget(device, null, new FileOutputStream(device.toFile()), expectedDigest);
        } catch (IOException e) {
            throw new CommandFailedException("cannot write " + device + " (-o): " + e.getMessage(), e);
        }
    }

    /** Returns the temporary file; empty for stdout, a pipe or a device. */
    Optional<Path> temporaryFile() {
        return Optional.ofNullable(tempFile);
    }

    /** Returns the number of bytes written, including those of a resumed partial file. */
    long bytes() {
        return bytes;
    }

    /**
     * Resumes the partial file of an interrupted command, if any, and returns its content's version. Call it before the first write.
     *
     * @param notices receives messages for the user
     */
    Optional<String> resume(String url, Consumer<String> notices) {
        Optional<String> version = claimPartialFile(url, notices);
        hashResumed();
        return version;
    }

    private synchronized Optional<String> claimPartialFile(String url, Consumer<String> notices) {
        requireOpen();
        if (tempFile == null || file == null) {
            return Optional.empty();
        }
        userNotices = notices;
        partial = new PartialFile(file, url);
        try {
            out.close();
            String permissions = Permissions.of(tempFile);
            Optional<String> version = partial.claimInto(tempFile);
            if (version.isPresent() && !Permissions.of(tempFile).equals(permissions)) {
                Permissions.set(tempFile, permissions);
            }
            out = SparseOutputStream.appendingTo(tempFile);
            bytes = Files.size(tempFile);
            version.ifPresent(this::keepIfInterrupted);
            return version;
        } catch (IOException e) {
            throw new CommandFailedException("cannot resume the download of " + file + ": " + e, e);
        }
    }

    /** Hashes the resumed part. That can take minutes, so it runs without the lock, which {@link #close} needs. */
    private void hashResumed() {
        if (tempFile != null && bytes > 0 && expectedDigest.isPresent()) {
            try (InputStream in = new DigestInputStream(Files.newInputStream(tempFile), hasher)) {
                in.transferTo(OutputStream.nullOutputStream());
            } catch (IOException e) {
                throw new CommandFailedException("cannot read " + tempFile + ": " + e, e);
            }
        }
    }

    /** Makes {@link #close} keep an incomplete file for a later command. Has no effect before {@link #resume}. */
    synchronized void keepIfInterrupted(String version) {
        requireOpen();
        if (partial != null) {
            resumableVersion = version;
            if (!hasShutdownHook) {
                Runtime.getRuntime().addShutdownHook(shutdownHook);
                hasShutdownHook = true;
            }
        }
    }

    synchronized void write(byte[] content, int length) {
        requireOpen();
        try {
            out.write(content, 0, length);
        } catch (IOException e) {
            resumableVersion = null;
            throw new CommandFailedException(
                    "cannot write " + (tempFile != null ? tempFile : file != null ? file : "to stdout") + ": "
                            + e.getMessage(),
                    e);
        }
        if (expectedDigest.isPresent()) {
            hasher.update(content, 0, length);
        }
        bytes += length;
    }

    private void requireOpen() {
        if (closed) {
            throw new CommandFailedException("the download was aborted");
        }
    }

    /** Returns whether {@link #restart} is possible, which it is not after writing to stdout, a pipe or a device. */
    boolean canRestart() {
        return tempFile != null || bytes == 0;
    }

    /** Discards what has been written. The caller must check {@link #canRestart} first. */
    synchronized void restart() {
        resumableVersion = null;
        try {
            if (tempFile != null) {
                out.close();
                out = new SparseOutputStream(
                        FileChannel.open(tempFile, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING));
            }
        } catch (IOException e) {
            throw new CommandFailedException("cannot write " + tempFile + ": " + e.getMessage(), e);
        }
        hasher.reset();
        actualDigest = null;
        bytes = 0;
    }

    /** Whether the content has the expected digest, or none is expected. Call this only after the last write. */
    boolean matchesDigest() {
        return expectedDigest.isEmpty() || expectedDigest.get().equals(actualDigest());
    }

    private String actualDigest() {
        if (actualDigest == null) {
            actualDigest = Sha256.formatDigest(hasher.digest());
        }
        return actualDigest;
    }

    /** Verifies the digest, flushes the output, and moves the temporary file, if any, to the destination. */
    synchronized void commit() {
        requireOpen();
        resumableVersion = null;
        if (!matchesDigest()) {
            throw new CommandFailedException("the content has the digest " + actualDigest() + ", not "
                    + expectedDigest.orElseThrow() + " (--digest)" + (file == null ? "" : "; nothing was written"));
        }
        try {
            out.flush();
            if (tempFile != null && file != null) {
                out.close();
                inheritAccess(file, tempFile);
                AtomicRenamer.system().move(tempFile, file);
            }
        } catch (IOException e) {
            throw new CommandFailedException("cannot write " + (file == null ? "to stdout" : file) + ": " + e, e);
        }
    }

    /** Copies permissions only if the owners are equal, so that another user cannot plant a file to gain access. */
    static void inheritAccess(Path replaced, Path replacement) throws IOException {
        try {
            if (Files.getOwner(replaced).equals(Files.getOwner(replacement))) {
                Permissions.copyAccess(replaced, replacement);
            }
        } catch (FileSystemException e) {
            // No file is replaced, or this user cannot assign the replaced file's group. Either way, the new file is
            // not more widely readable than the replaced file.
        }
    }

    /** Closes the output, except stdout. An uncommitted temporary file is kept if resumable, and else deleted. */
    @Override
    public void close() {
        closed = true;
        if (file == null) {
            return;
        }
        try {
            if (tempFile == null) {
                // Close without the lock, because a blocked write to a pipe can hold it indefinitely.
                out.close();
            } else {
                keepOrDelete(tempFile);
            }
        } catch (IOException e) {
            throw new CommandFailedException("cannot close " + (tempFile == null ? file : tempFile) + ": " + e, e);
        }
    }

    private synchronized void keepOrDelete(Path temporary) throws IOException {
        try {
            out.close();
            if (partial != null && resumableVersion != null && bytes > 0) {
                partial.keep(temporary, resumableVersion);
                userNotices.accept("kept " + bytes + " bytes in " + partial.path()
                        + "; repeat the command to resume, or delete that file");
            }
        } finally {
            resumableVersion = null;
            Threads.removeShutdownHook(shutdownHook);
            Files.deleteIfExists(temporary);
        }
    }
}
