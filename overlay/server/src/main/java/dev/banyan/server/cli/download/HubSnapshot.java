package dev.banyan.server.cli.download;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * One commit of a repository on the Hugging Face Hub.
 *
 * @param files all its files, by path
 * @param selected the downloads of the requested files, with credentials; never empty
 */
record HubSnapshot(HubReference reference, String commit, Map<String, File> files, List<DownloadList.Entry> selected) {
    /** @param digest {@code sha256:HEX} for a file in Git LFS, otherwise {@code git:HEX}, the ID of its Git blob */
    record File(long bytes, String digest) {}

    /** Returns the size and digest of a selected file. */
    File file(DownloadList.Entry entry) {
        return Objects.requireNonNull(files.get(entry.name()));
    }

    /** Returns the total size of the selected files. */
    long bytes() {
        return selected.stream().mapToLong(entry -> file(entry).bytes()).sum();
    }

    /** Returns the reference that names this commit. */
    @Override
    public String toString() {
        return reference + "@" + commit;
    }
}
