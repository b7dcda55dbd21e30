package dev.banyan.overlay.node.member;

import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.files.fetch.Fetches;
import dev.banyan.overlay.files.patch.Patches;
import dev.banyan.overlay.files.release.Releases;
import dev.banyan.overlay.files.release.receive.ReceiveStorage;
import dev.banyan.overlay.files.transfers.FileSender;
import dev.banyan.overlay.files.transfers.GroupTransfers;
import dev.banyan.overlay.files.transfers.TransferWiring;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.overlay.group.GroupHost;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.function.Supplier;

/** The transfers of one session of a group, and the features on top of them, which start lazily. Thread-safe. */
final class SessionTransfers {
    private final GroupTransfers transfers;
    private final Patches patches;
    private final Lazy<FileSender> sender;
    private final Lazy<Fetches> fetches;

    SessionTransfers(GroupContext group, MemberFeatures member) {
        NodeServices node = member.services;
        ReceiveStorage storage = member.storage.get();
        Releases releases = member.releases.get();
        TransferServices services = node.transfers().get();
        TransferWiring wiring = new TransferWiring(
                group,
                services.factory(),
                services.sendSettings(),
                services.numbers(),
                member.history.get(),
                services.sources(),
                member.members::all);
        this.fetches = new Lazy<>(() ->
                new Fetches(wiring, transfers(), node.fetch().get(), patches().offers()));
        this.patches = new Patches(
                wiring,
                services.patchMode(),
                () -> new Patches.Wiring(
                        wiring,
                        transfers(),
                        node.patches().get(),
                        member.state.queries(),
                        member.sites::sitesOfLiveMembers,
                        () -> member.transfers().fetches().requests(),
                        storage::directory,
                        () -> node.fetch().get().contentCache()));
        this.transfers = new GroupTransfers(wiring, storage, releases, fetches, patches);
        this.sender = new Lazy<>(() -> new FileSender(
                wiring,
                transfers,
                new KnownMembers(member, group.host()),
                releases.stamps(),
                releases.preflight(),
                patches.offers()));
    }

    GroupTransfers transfers() {
        return transfers;
    }

    Patches patches() {
        return patches;
    }

    FileSender sender() {
        return sender.get();
    }

    Fetches fetches() {
        return fetches.get();
    }

    private record KnownMembers(MemberFeatures member, GroupHost host) implements FileSender.Members {
        @Override
        public boolean areOnLan() {
            return host.settings().siteLabel().of(host.settings().labels()).isNone()
                    && host.links().counters().hasOnlyLanNeighbours();
        }

        @Override
        public int count() {
            return member.members.all().size();
        }

        @Override
        public List<String> resolve(List<String> recipients) {
            return member.labels.selectedBy(recipients);
        }

        @Override
        public List<String> unreachable(List<String> recipients) {
            return member.addressees.failedMembers(recipients);
        }

        @Override
        public Supplier<List<String>> recentRoots() {
            List<NodeId> roots = member.sessions.recentRoots().stream()
                    .filter(root -> !root.name().equals(member.self)
                            && member.members.all().contains(root))
                    .toList();
            // A member that leaves deletes its entry in the member table, and one that fails does not.
            return () -> roots.stream()
                    .filter(root -> member.members.linkAddressOf(root).isPresent())
                    .map(NodeId::name)
                    .toList();
        }
    }
}
