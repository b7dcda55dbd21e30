package dev.banyan.overlay.release.manifest;

import dev.banyan.overlay.bulk.disk.StoreException;
import dev.banyan.overlay.bulk.disk.StoreException.Kind;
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

/** Applies the owners and the setuid and setgid bits in a manifest, if they are to be preserved. */
public final class Owners {
    private static final int SPECIAL_BITS = 06000;

    private final boolean areGiven;
    private final Map<String, UserPrincipal> users = new HashMap<>();
    private final Map<String, GroupPrincipal> groups = new HashMap<>();

    public Owners(boolean areGiven) {
        this.areGiven = areGiven;
    }

    /**
     * Whether this process is that of root, who alone can.
     *
     * @param own something that this process has made
     */
    public static boolean canBeGiven(Path own) throws IOException {
        return own.getFileSystem().supportedFileAttributeViews().contains("unix")
                && Integer.valueOf(0).equals(Files.getAttribute(own, "unix:uid", LinkOption.NOFOLLOW_LINKS));
    }

    public int modeOf(ManifestEntry entry) {
        return areGiven ? entry.mode() : entry.mode() & ~SPECIAL_BITS;
    }

    public void give(Path file, ManifestEntry entry) throws IOException {
        PosixFileAttributeView posix = areGiven && !entry.owner().isEmpty()
                ? Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                : null;
        if (posix == null) {
            return;
        }
        UserPrincipalLookupService known = file.getFileSystem().getUserPrincipalLookupService();
        UserPrincipal user = users.get(entry.owner());
        if (user == null) {
            try {
                user = known.lookupPrincipalByName(entry.owner());
            } catch (UserPrincipalNotFoundException e) {
                throw unknown("user", entry.owner(), entry, e);
            }
            users.put(entry.owner(), user);
        }
        GroupPrincipal group = groups.get(entry.group());
        if (group == null) {
            try {
                group = known.lookupPrincipalByGroupName(entry.group());
            } catch (UserPrincipalNotFoundException e) {
                throw unknown("group", entry.group(), entry, e);
            }
            groups.put(entry.group(), group);
        }
        posix.setOwner(user);
        posix.setGroup(group);
    }

    private static StoreException unknown(String what, String name, ManifestEntry entry, IOException cause) {
        return new StoreException(
                Kind.IO,
                what + " '" + name + "', the owner of " + entry.text() + ", does not exist on this node; create the "
                        + what + ", or send the directory without --owner",
                cause);
    }
}
