package dev.banyan.overlay.node.member;

import dev.banyan.overlay.base.json.JsonFile;
import dev.banyan.overlay.base.text.WarningBackoff;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the {@link LostMembers} in the state directory, because the group cannot tell a restarted node about members that are already removed. A node
 * must work even with a full disk, so I/O errors are logged and not thrown. Blocking and thread-safe.
 */
final class LostMembersFile {
    private static final Logger LOG = LoggerFactory.getLogger(LostMembersFile.class);
    private static final int FORMAT = 1;

    private final Path file;
    private final String group;
    private final WarningBackoff warnings = new WarningBackoff();
    private volatile List<LostMember> stored = List.of();
    private boolean closed;

    record Content(int format, String group, List<LostMember> members) {
        Content {
            for (LostMember member : members) {
                Objects.requireNonNull(member.name(), "name");
                var _ = Instant.parse(member.since());
            }
        }
    }

    /** @param mainGroup the value of {@code banyan.group}; each other group has a file of its own */
    LostMembersFile(Path stateDirectory, String group, String mainGroup) {
        this.file = stateDirectory.resolve(group.equals(mainGroup) ? "unreachable" : "unreachable-" + group);
        this.group = group;
    }

    /** Returns the stored members; none if the file is missing, unreadable or of another group. Deletes a damaged file. */
    synchronized List<LostMember> read() {
        if (Files.exists(file)) {
            try {
                Content content = JsonFile.read(file, Content.class, FORMAT);
                stored = group.equals(content.group()) ? content.members() : List.of();
            } catch (IOException e) {
                if (JsonFile.isDamage(e) && file.toFile().delete()) {
                    LOG.warn("deleted the damaged file {}: {}", file, e.getMessage());
                } else {
                    LOG.warn("ignoring {}, which is safe to delete: {}", file, e.getMessage());
                }
            }
        }
        return stored;
    }

    /** Whether exactly these members are stored. Does not block. */
    boolean isUpToDate(List<LostMember> members) {
        return members.equals(stored);
    }

    /** Stores the members, unless they are unchanged or the file is closed. */
    synchronized void write(List<LostMember> members) {
        if (closed || isUpToDate(members)) {
            return;
        }
        try {
            JsonFile.write(file, new Content(FORMAT, group, members));
            stored = members;
        } catch (IOException e) {
            if (warnings.shouldLog(System.nanoTime())) {
                LOG.warn("cannot store the unreachable members in {}: {}", file, e.toString());
            }
        }
    }

    /** Stores the members and ignores later writes. Call before the node releases its state directory. */
    synchronized void close(List<LostMember> members) {
        write(members);
        closed = true;
    }

    /** Waits for a running write, and ignores later ones. */
    synchronized void abandon() {
        closed = true;
    }
}
