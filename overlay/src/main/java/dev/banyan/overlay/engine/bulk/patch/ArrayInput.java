package dev.banyan.overlay.engine.bulk.patch;

/** A {@link PatchInput} that reads from a byte array. */
final class ArrayInput implements PatchInput {
    private final byte[] bytes;

    ArrayInput(byte[] bytes) {
        this.bytes = bytes;
    }

    @Override
    public long sizeBytes() {
        return bytes.length;
    }

    @Override
    public void read(long position, byte[] into, int from, int length) {
        System.arraycopy(bytes, Math.toIntExact(position), into, from, length);
    }
}
