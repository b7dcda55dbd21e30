package dev.banyan.overlay.deploy.common;

import dev.banyan.overlay.engine.bulk.transfer.SavedBytes;
import dev.banyan.overlay.files.release.ReleaseSender;
import dev.banyan.tree.protocol.NodeId;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The view of the group that deployments need. Thread-safe; no method blocks. */
public interface DeployHost {
    String group();

    NodeId self();

    /** Monotonic time that does not advance while the process is paused. */
    long nowNanos();

    /** When this node last became the root of the tree or, if it never has, when it joined the group. */
    long rootSinceNanos();

    Map<String, String> labels();

    /** Another member's labels; empty if they are unknown. */
    Map<String, String> labelsOf(String member);

    Set<String> members();

    /** The names of the members that failed or were cut off within {@code banyan.state.grace}. */
    List<String> vanishedMembers();

    /** The sorted names of the members that failed in the last 24 hours and are no longer in the group, unless their last labels do not match the selector. */
    List<String> unreachableMembers(String selector);

    /** The sorted names of the failed or stopped members whose last labels match a selector; the empty one matches all. */
    List<String> absentMembers(String selector);

    /** The site of each live member, by member name. */
    Map<String, String> sites();

    /** The name of the root of the tree; empty while this node is detached. */
    CompletionStage<Optional<String>> root();

    /** Returns the sender that starts transfers. It changes when the node rejoins the group. */
    ReleaseSender sender();

    /** Creates an unnamed temporary file. {@code name} appears only in error messages. */
    FileChannel temporaryFile(String name);

    /** The bytes that compression, reuse and patches saved on this node in the last transfer of this name, if known. */
    Optional<SavedBytes> savedBytes(String transferName);
}
