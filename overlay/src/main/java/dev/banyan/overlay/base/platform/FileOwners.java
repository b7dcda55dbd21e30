package dev.banyan.overlay.base.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.HashMap;
import java.util.Map;

/** Sets the owners of files, and caches the lookups of users and groups. Blocking; not thread-safe. */
public final class FileOwners {
    private final Map<String, UserPrincipal> users = new HashMap<>();
    private final Map<String, GroupPrincipal> groups = new HashMap<>();

    /** This system has no such user or group. */
    public static final class UnknownOwnerException extends IOException {
        private static final long serialVersionUID = 1L;

        private final boolean isGroup;

        private UnknownOwnerException(boolean isGroup, UserPrincipalNotFoundException cause) {
            super(cause);
            this.isGroup = isGroup;
        }

        /** Whether the user exists, but the group does not. */
        public boolean isGroup() {
            return isGroup;
        }
    }

    /** Sets user and group, by name or number. Follows no symbolic link; does nothing on a non-POSIX file system. */
    public void setOwnerAndGroup(Path file, String userName, String groupName) throws IOException {
        PosixFileAttributeView posix =
                Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (posix == null) {
            return;
        }
        UserPrincipalLookupService lookup = file.getFileSystem().getUserPrincipalLookupService();
        try {
            if (!users.containsKey(userName)) {
                users.put(userName, lookup.lookupPrincipalByName(userName));
            }
            if (!groups.containsKey(groupName)) {
                groups.put(groupName, lookup.lookupPrincipalByGroupName(groupName));
            }
        } catch (UserPrincipalNotFoundException e) {
            throw new UnknownOwnerException(users.containsKey(userName), e);
        }
        posix.setOwner(users.get(userName));
        posix.setGroup(groups.get(groupName));
    }
}
