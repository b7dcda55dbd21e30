package dev.banyan.dist.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.AtomicRenamer;
import dev.banyan.overlay.base.platform.SparseOutputStream;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The library and the server write state through {@link AtomicFile}. Every exception is listed with its reason. */
@Tag("long")
class DurableWritesTest {
    @Test
    void onlyAtomicFileRenamesState() {
        assertThat(users(File.class, "renameTo")).isEmpty();
        assertThat(users(Files.class, "move")).containsOnly("AtomicRenamer");
        assertThat(users(AtomicRenamer.class, "move"))
                .containsOnly(
                        "AtomicFile",
                        // Renames under a lock of the whole JVM, and syncs outside it.
                        "IncomingFile",
                        // Cached content is verified when it is read.
                        "ContentCache",
                        "CacheMigration",
                        "SentVersions",
                        // Within a tree that is synced before its commit.
                        "IncomingDirectory",
                        // The output of a command.
                        "ContentTarget",
                        "HubDirectory");
    }

    @Test
    void otherClassesSyncOnlyPayload() {
        assertThat(users(FileDescriptor.class, "sync")).isEmpty();
        assertThat(users(FileChannel.class, "force"))
                .containsOnly(
                        "AtomicFile",
                        "IncomingFile",
                        "SourceFile",
                        "IncomingDirectory",
                        "PartialFile",
                        "RecursiveSync",
                        "SharedStorage",
                        // Appends for every keyed request, and skips a torn line.
                        "KeyJournal",
                        // The pages of an SQLite database.
                        "StuckLog",
                        "StoreBackup");
    }

    @Test
    void noStateIsWrittenInPlace() {
        assertThat(users(FileOutputStream.class, "<init>")).containsOnly("Console", "GetCommand", "ContentTarget");
        assertThat(users(Files.class, "write|writeString|newOutputStream|newBufferedWriter"))
                .containsOnly(
                        "AtomicFile",
                        // Temporary files of the cache.
                        "ContentCache",
                        // Temporary files of a push.
                        "VerifiedImage",
                        "ManifestPush",
                        // Appends to the operator's configuration, synchronously.
                        "RootAccess",
                        // The output of a command, and of the build.
                        "RevokeCommand",
                        "ClassArchiveWarmup",
                        "PackageFiles",
                        "PlatformJars");
        assertThat(users(SparseOutputStream.class, "appendingTo"))
                .as("only temporary files")
                .containsOnly("UnsizedDownload", "ArchiveFiles", "ContentTarget");
    }

    @Test
    void onlyCachesSkipTheSync() {
        assertThat(users(AtomicFile.class, "writeUnsynced"))
                .containsOnly(
                        "CacheLabels",
                        "ContentCache",
                        "DigestFile",
                        "DownloadHistory",
                        // Written for every message; a lost count only causes further deliveries.
                        "DeliveryAttempts");
    }

    /** The top-level classes that call or refer to the matching methods. */
    private static List<String> users(Class<?> owner, String methods) {
        return Product.classes().stream()
                .filter(type -> !type.getPackageName().startsWith(Product.PACKAGE + ".bench"))
                .filter(type -> type.getAccessesFromSelf().stream()
                        .anyMatch(access -> access.getTargetOwner().isEquivalentTo(owner)
                                && access.getName().matches(methods)))
                .map(type -> type.getName().replaceAll(".*[.]|[$].*", ""))
                .toList();
    }
}
