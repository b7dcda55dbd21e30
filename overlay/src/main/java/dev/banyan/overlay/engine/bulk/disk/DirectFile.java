package dev.banyan.overlay.engine.bulk.disk;

import static dev.banyan.overlay.base.BufferPools.ALIGNMENT;

import dev.banyan.overlay.base.BufferPools;
import dev.banyan.overlay.base.platform.OperatingSystem;
import dev.banyan.overlay.base.platform.ProcFiles;
import io.netty.buffer.ByteBuf;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a large file with direct I/O, which costs a fraction of the CPU time of buffered writes, and evicts nothing
 * from the page cache. Small writes, partial blocks and the first {@link #CACHED_BYTES} of the file go through the
 * ordinary channel, as does everything on a file system that refuses direct I/O or whose blocks exceed {@code
 * ALIGNMENT} (NFS, ZFS). Syncing that channel makes both kinds of write durable. Reads are direct after the
 * first direct write, and with {@link #openForReading}, which is for content that {@linkplain #displacesCache would
 * displace the cache}.
 *
 * <p>Blocking and thread-safe. Writes run one at a time, because a buffered and a direct write must not touch the same
 * page of the cache at the same time.
 */
public final class DirectFile implements Closeable {
    /** Up to this file size, buffered I/O is faster overall, because the application's first read then hits the page cache. */
    public static final long CACHED_BYTES = 16 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(DirectFile.class);

    /**
     * A direct read or write waits for the disk, so operations below this size are buffered, which lets the kernel
     * merge them.
     */
    private static final int DIRECT_BYTES_MIN = 128 << 10;

    /** The maximum bytes per system call. This size plus the padding for alignment still fits a pooled buffer. */
    private static final int IO_BYTES_MAX = 2 << 20;

    /** The option that bypasses the page cache, {@code O_DIRECT}. */
    private static final OpenOption DIRECT = directOption();

    private static final Set<OpenOption> OPTIONS =
            Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS, DIRECT);

    private static final Set<OpenOption> READ_OPTIONS = Set.of(StandardOpenOption.READ, DIRECT);

    /** Content up to this size may always pass through the page cache. */
    private static final long ALWAYS_CACHEABLE_BYTES = 1L << 30;

    /** Content up to the machine's total memory divided by this number does not count as displacing the cache. */
    private static final int MEMORY_DIVISOR = 8;

    private static final Pattern MEMINFO_PATTERN = Pattern.compile("MemTotal: +(\\d+) kB\\s+MemFree: +(\\d+) kB");

    private final FileChannel buffered;
    private final @Nullable FileChannel direct;

    /** Whether reads are direct too. Buffered reads would fill the cache and prefetch ranges being written. */
    private volatile boolean readsDirect;

    /** Shorter reads are buffered, because they need the kernel's read-ahead. 0 for a file that is being written. */
    private volatile int directReadBytesMin;

    private boolean directFailed;

    private DirectFile(FileChannel buffered, @Nullable FileChannel direct) {
        this.buffered = buffered;
        this.direct = direct;
    }

    /** Wraps a file without using direct I/O. */
    public static DirectFile buffered(FileChannel channel) {
        return new DirectFile(channel, null);
    }

    /**
     * Opens a file a second time for direct I/O, if it is large enough and the system supports that.
     *
     * @param channel the open file at {@code path}, which the caller closes
     * @param sizeBytes the final size, or an upper bound
     */
    public static DirectFile open(Path path, FileChannel channel, long sizeBytes, FileOpener opener) {
        return sizeBytes <= CACHED_BYTES ? buffered(channel) : open(path, channel, OPTIONS, opener);
    }

    /**
     * Opens a file a second time for direct reads. If {@code directBytesMax}, the most that will be read directly, is
     * below {@link #DIRECT_BYTES_MIN}, all reads are buffered instead.
     */
    public static DirectFile openForReading(Path path, FileChannel channel, long directBytesMax, FileOpener opener) {
        DirectFile file =
                directBytesMax < DIRECT_BYTES_MIN ? buffered(channel) : open(path, channel, READ_OPTIONS, opener);
        file.readsDirect = true;
        file.directReadBytesMin = DIRECT_BYTES_MIN;
        return file;
    }

    /**
     * Whether content of this size would push other programs' data out of the page cache. Such content should bypass
     * the cache, even though it must then be read from the disk repeatedly.
     */
    public static boolean displacesCache(long sizeBytes) {
        return sizeBytes > ALWAYS_CACHEABLE_BYTES
                && displacesCache(sizeBytes, ProcFiles.read("meminfo").orElse(""));
    }

    static boolean displacesCache(long sizeBytes, String meminfo) {
        Matcher kib = MEMINFO_PATTERN.matcher(meminfo);
        return kib.find()
                && sizeBytes >> 10
                        > Math.max(Long.parseLong(kib.group(1)) / MEMORY_DIVISOR, Long.parseLong(kib.group(2)));
    }

    private static DirectFile open(Path path, FileChannel channel, Set<OpenOption> options, FileOpener opener) {
        if (OperatingSystem.current() != OperatingSystem.LINUX) {
            return buffered(channel);
        }
        try {
            return new DirectFile(channel, opener.open(path, options));
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("cannot open {} for direct I/O", path, e);
            return buffered(channel);
        }
    }

    public FileChannel channel() {
        return buffered;
    }

    /** Writes all readable bytes at {@code position}, without changing the indices of {@code bytes}. */
    public synchronized void write(long position, ByteBuf bytes) throws IOException {
        ByteBuf rest = bytes.slice();
        long end = position + rest.readableBytes();
        long at = Math.max(CACHED_BYTES, roundUp(position));
        if (direct != null && !directFailed && roundDown(end) - at >= DIRECT_BYTES_MIN) {
            PositionalIo.write(buffered, position, rest.readSlice((int) (at - position)));
            while (!directFailed && at < roundDown(end)) {
                int length = (int) Math.min(IO_BYTES_MAX, roundDown(end) - at);
                writeDirect(direct, at, rest.readSlice(length));
                at += length;
            }
        }
        PositionalIo.write(buffered, end - rest.readableBytes(), rest);
    }

    private void writeDirect(FileChannel channel, long position, ByteBuf bytes) throws IOException {
        boolean isAligned = bytes.hasMemoryAddress() && bytes.memoryAddress() % ALIGNMENT == 0;
        ByteBuf aligned =
                isAligned ? bytes.retain() : allocate(bytes.readableBytes()).writeBytes(bytes.duplicate());
        try {
            PositionalIo.write(channel, position, aligned);
            readsDirect = true;
        } catch (IOException e) {
            disableDirect(e);
            PositionalIo.write(buffered, position, bytes);
        } finally {
            aligned.release();
        }
    }

    /**
     * Appends {@code length} bytes from {@code position} to {@code into}, or fewer if the file ends, and returns their
     * number.
     */
    public int read(long position, int length, ByteBuf into) throws IOException {
        int begin = into.writerIndex();
        try {
            if (direct != null && readsDirect && length >= directReadBytesMin) {
                return readDirect(direct, position, length, into);
            }
        } catch (IOException e) {
            disableDirect(e);
        }
        return PositionalIo.readUpToEnd(buffered, position, length, into.writerIndex(begin));
    }

    public void readFully(long position, int length, ByteBuf into) throws IOException {
        int done = read(position, length, into);
        PositionalIo.readFully(buffered, position + done, length - done, into);
    }

    /** Stops using direct I/O. If the cause is a full or failing disk, the buffered call or the sync reports it. */
    private synchronized void disableDirect(IOException cause) {
        LOG.debug("direct I/O has failed; continuing with buffered I/O", cause);
        directFailed = true;
        readsDirect = false;
    }

    private static int readDirect(FileChannel direct, long position, int length, ByteBuf into) throws IOException {
        long end = position + length;
        long at = position;
        ByteBuf aligned = allocate((int) Math.min(IO_BYTES_MAX, roundUp(end) - roundDown(position)));
        try {
            while (at < end) {
                long from = roundDown(at);
                ByteBuffer block = aligned.nioBuffer(0, (int) Math.min(IO_BYTES_MAX, roundUp(end) - from));
                long to = Math.min(end, from + direct.read(block, from));
                if (to <= at) {
                    break;
                }
                into.writeBytes(block.limit((int) (to - from)).position((int) (at - from)));
                at = to;
            }
        } finally {
            aligned.release();
        }
        return (int) (at - position);
    }

    private static ByteBuf allocate(int bytes) {
        return BufferPools.allocateAligned(BufferPools.FILES, bytes, 0);
    }

    private static long roundDown(long offset) {
        return offset & -ALIGNMENT;
    }

    private static long roundUp(long offset) {
        return roundDown(offset + ALIGNMENT - 1);
    }

    /** Closes the direct channel only. Under POSIX, that also releases this process's locks on the file. */
    @Override
    public void close() throws IOException {
        if (direct != null) {
            direct.close();
        }
    }

    /** Uses reflection, because the compiler's warning about the JDK's extended options cannot be suppressed. */
    private static OpenOption directOption() {
        try {
            Class<?> options = Class.forName("com.sun.nio.file.ExtendedOpenOption");
            return (OpenOption)
                    Objects.requireNonNull(options.getField("DIRECT").get(null));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot use direct I/O without the module jdk.unsupported", e);
        }
    }
}
