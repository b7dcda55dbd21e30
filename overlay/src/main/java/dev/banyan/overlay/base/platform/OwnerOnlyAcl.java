package dev.banyan.overlay.base.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.UserPrincipal;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The Windows equivalent of modes 600 and 700: an ACL that admits only this process's account. Blocking. */
final class OwnerOnlyAcl {
    /** Cached, because the lookup of a domain account can be a network request. */
    private static volatile @Nullable Account cachedAccount;

    private record Account(Object fileSystem, UserPrincipal user) {}

    private record AclAttribute(String name, List<AclEntry> value) implements FileAttribute<List<AclEntry>> {}

    private OwnerOnlyAcl() {}

    /** The ACL as an attribute of a new file, so that no other account can open the file before {@link #apply}. */
    static FileAttribute<?> attribute(Path path, boolean isDirectory) throws IOException {
        return new AclAttribute("acl:acl", entries(path, isDirectory));
    }

    /** Replaces all entries, including the inherited ones. */
    static void apply(Path path) throws IOException {
        Objects.requireNonNull(Files.getFileAttributeView(path, AclFileAttributeView.class))
                .setAcl(entries(path, Files.isDirectory(path)));
    }

    private static List<AclEntry> entries(Path path, boolean isDirectory) throws IOException {
        AclEntry.Builder entry = AclEntry.newBuilder()
                .setType(AclEntryType.ALLOW)
                .setPrincipal(user(path))
                .setPermissions(EnumSet.allOf(AclEntryPermission.class));
        if (isDirectory) {
            // Windows does not check access to a file's parent directories, so each file must inherit the entry.
            entry.setFlags(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT);
        }
        return List.of(entry.build());
    }

    /** Returns this process's account. A new file's owner would not do: it is Administrators in an elevated process. */
    private static UserPrincipal user(Path path) throws IOException {
        Account account = cachedAccount;
        if (account == null || !account.fileSystem().equals(path.getFileSystem())) {
            // Unlike user.name, this includes the domain, and is correct for a service account.
            String name = ProcessHandle.current().info().user().orElseGet(() -> System.getProperty("user.name", ""));
            try {
                account = new Account(
                        path.getFileSystem(),
                        path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(name));
            } catch (IOException e) {
                throw new IOException("cannot restrict access to the account '" + name + "': " + e, e);
            }
            cachedAccount = account;
        }
        return account.user();
    }
}
