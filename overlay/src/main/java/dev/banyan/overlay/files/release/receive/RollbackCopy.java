package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.engine.bulk.disk.DirectoryCopy;
import io.netty.buffer.ByteBuf;
import java.io.IOException;

/**
 * The receiving end of a rollback, which is a transfer without bytes.
 *
 * @param afterActivation runs after the rollback has activated its version
 */
record RollbackCopy(VersionActivator activator, Runnable afterActivation) implements DirectoryCopy {
    @Override
    public void write(long position, ByteBuf bytes) {
        throw new IllegalStateException("a rollback has no bytes");
    }

    @Override
    public void read(long position, int length, ByteBuf into) {
        throw new IllegalStateException("a rollback has no bytes");
    }

    @Override
    public void extendToFullLength() {
        // Nothing can be missing.
    }

    @Override
    public void commit(CommitCallback callback) throws IOException {
        callback.beforeCommit(activator.versions().target());
        activator.rollBack();
        afterActivation.run();
    }

    @Override
    public void remove() {
        // Nothing was created.
    }

    @Override
    public void close() {
        // Nothing is open.
    }
}
