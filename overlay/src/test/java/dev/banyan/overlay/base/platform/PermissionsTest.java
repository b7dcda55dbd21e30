package dev.banyan.overlay.base.platform;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses an in-memory file system that stores ACLs, but neither enforces them nor accepts them at creation. */
class PermissionsTest {
    private static final AclEntry INHERITED = AclEntry.newBuilder()
            .setType(AclEntryType.ALLOW)
            .setPrincipal(() -> "Users")
            .setPermissions(AclEntryPermission.READ_DATA)
            .build();

    private final FileSystem windows = Jimfs.newFileSystem(Configuration.windows().toBuilder()
            .setAttributeViews("basic", "owner", "acl", "dos")
            .setDefaultAttributeValue("acl:acl", List.of(INHERITED))
            .build());

    @AfterEach
    void close() throws IOException {
        windows.close();
    }

    private static List<AclEntry> acl(Path path) throws IOException {
        return Files.getFileAttributeView(path, AclFileAttributeView.class).getAcl();
    }

    private static void assertOwnerOnly(List<AclEntry> acl) {
        assertThat(acl).singleElement().satisfies(entry -> {
            assertThat(entry.type()).isEqualTo(AclEntryType.ALLOW);
            assertThat(entry.principal()).isNotEqualTo(INHERITED.principal());
            assertThat(entry.permissions()).contains(AclEntryPermission.READ_DATA, AclEntryPermission.DELETE);
        });
    }

    @Test
    @SuppressWarnings("unchecked") // the type that the JDK specifies for acl:acl
    void aKeyIsCreatedWithAnOwnerOnlyAcl() throws IOException {
        List<AclEntry> atCreation = new ArrayList<>();
        AtomicFile.Opener opener = (path, options, attributes) -> {
            for (FileAttribute<?> attribute : attributes) {
                assertThat(attribute.name()).isEqualTo("acl:acl");
                atCreation.addAll((List<AclEntry>) attribute.value());
            }
            return FileChannel.open(path, options);
        };

        AtomicFile.at(windows.getPath("key.pem"), opener)
                .withPermissions(Permissions.PRIVATE_FILE)
                .write("secret");

        assertOwnerOnly(atCreation);
    }

    @Test
    void entriesThatTheSystemAddsAtCreationAreRemoved() throws IOException {
        Path key = windows.getPath("key.pem");

        AtomicFile.at(key, (path, options, ignored) -> FileChannel.open(path, options))
                .withPermissions("rw-r-----")
                .write("secret");

        assertOwnerOnly(acl(key));
    }

    @Test
    void aCertificateKeepsTheInheritedAcl() throws IOException {
        Path certificate = windows.getPath("certificate.pem");

        AtomicFile.at(certificate).withPermissions("rw-r--r--").write("public");

        assertThat(acl(certificate)).containsExactly(INHERITED);
    }

    @Test
    void aPrivateDirectoryPassesItsAclToItsFiles() throws IOException {
        Path state = Files.createDirectory(windows.getPath("state"));

        Permissions.set(state, Permissions.PRIVATE_DIRECTORY);

        assertOwnerOnly(acl(state));
        assertThat(acl(state).get(0).flags()).contains(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT);
    }

    @Test
    void temporaryFilesArePrivate(@TempDir Path posix) throws IOException {
        assertThat(Files.getPosixFilePermissions(Scratch.createFile(posix, "a", ".part")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void unixAttributesHaveDefaultsElsewhere() throws IOException {
        Path file = Files.createFile(windows.getPath("C:\\file"));

        assertThat(UnixAttributes.uid(file)).isEqualTo(UnixAttributes.ABSENT);
        assertThat(UnixAttributes.linkCount(file)).isOne();
        assertThat(UnixAttributes.device(file)).isEqualTo("C:\\");
        assertThat(Permissions.isReadableByAll(file)).isFalse();
    }
}
