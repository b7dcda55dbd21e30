package dev.banyan.overlay.engine.bulk.patch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Runs the codec on arrays, and checks that it keeps to its limits and closes its temporary files. */
final class CheckedCodec implements ScratchSpace {
    private final List<FileChannel> channels = new ArrayList<>();
    private final Path directory;
    private long scratchBytes;

    CheckedCodec(Path directory) {
        this.directory = directory;
    }

    @Override
    public FileChannel open() throws IOException {
        FileChannel channel = FileChannel.open(
                directory.resolve("scratch-" + channels.size()),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE);
        channels.add(channel);
        return channel;
    }

    /** Returns the size of the latest operation's temporary files. */
    long scratchBytes() {
        return scratchBytes;
    }

    /** Returns the patch after checking that it restores the target. */
    byte[] roundTrip(byte[] base, byte[] target) throws IOException {
        ByteArrayOutputStream patch = new ByteArrayOutputStream();
        assertThat(encode(base, target, patch, Long.MAX_VALUE)).isTrue();
        assertThat(Arrays.mismatch(decode(base, patch.toByteArray(), target.length), target))
                .isEqualTo(-1);
        return patch.toByteArray();
    }

    boolean encode(byte[] base, byte[] target, ByteArrayOutputStream patch, long bytesMax) throws IOException {
        boolean made = PatchEncoder.encode(new ArrayInput(base), new ArrayInput(target), patch, bytesMax, this);
        release(53L * (base.length + target.length) / 10 + (3 << 20));
        assertThat((long) patch.size()).isLessThanOrEqualTo(bytesMax);
        return made;
    }

    byte[] decode(byte[] base, byte[] patch, int targetBytes) throws IOException {
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        try {
            PatchDecoder.decode(new ArrayInput(base), new ByteArrayInputStream(patch), targetBytes, target, this);
        } finally {
            release(5L * base.length + (1 << 20));
            assertThat(target.size()).isLessThanOrEqualTo(targetBytes);
        }
        assertThat(target.size()).isEqualTo(targetBytes);
        return target.toByteArray();
    }

    void release(long scratchBytesMax) throws IOException {
        scratchBytes = 0;
        for (int i = 0; i < channels.size(); i++) {
            assertThat(channels.get(i).isOpen()).isFalse();
            scratchBytes += Files.size(directory.resolve("scratch-" + i));
            Files.delete(directory.resolve("scratch-" + i));
        }
        channels.clear();
        assertThat(scratchBytes).isLessThanOrEqualTo(scratchBytesMax);
    }
}
