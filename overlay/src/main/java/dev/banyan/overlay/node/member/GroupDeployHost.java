package dev.banyan.overlay.node.member;

import dev.banyan.overlay.Selector;
import dev.banyan.overlay.deploy.common.DeployHost;
import dev.banyan.overlay.engine.bulk.transfer.SavedBytes;
import dev.banyan.overlay.files.release.ReleaseSender;
import dev.banyan.tree.protocol.NodeId;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Gives deployments access to a group's current session, which a rejoin replaces. Thread-safe. */
record GroupDeployHost(MemberFeatures member) implements DeployHost {
    @Override
    public String group() {
        return member.groupName;
    }

    @Override
    public NodeId self() {
        return member.context().host().self();
    }

    @Override
    public long nowNanos() {
        return member.context().host().nanoClock().getAsLong();
    }

    @Override
    public long rootSinceNanos() {
        return member.memberLifecycle.rootSinceNanos();
    }

    @Override
    public Map<String, String> labels() {
        return member.labels.own();
    }

    @Override
    public Map<String, String> labelsOf(String other) {
        return member.labels.of(other);
    }

    @Override
    public Set<String> members() {
        return member.members.names();
    }

    @Override
    public List<String> unreachableMembers(String selector) {
        return member.unreachable.names(selector);
    }

    @Override
    public List<String> vanishedMembers() {
        return member.members.vanished().stream().map(NodeId::name).toList();
    }

    @Override
    public Map<String, String> sites() {
        return member.sites.sitesOfLiveMembers();
    }

    @Override
    public CompletionStage<Optional<String>> root() {
        return member.context()
                .readTree(tree -> tree.root().map(root -> root.id().name()));
    }

    @Override
    public ReleaseSender sender() {
        return member.sender();
    }

    @Override
    public FileChannel temporaryFile(String name) {
        return member.sender().spoolFile(name);
    }

    @Override
    public Optional<SavedBytes> savedBytes(String transferName) {
        return member.history.get().lastSavedBytes(transferName);
    }

    @Override
    public List<String> absentMembers(String selector) {
        return member.absentMembers(
                Optional.of(selector).filter(text -> !text.isEmpty()).map(Selector::parse));
    }
}
