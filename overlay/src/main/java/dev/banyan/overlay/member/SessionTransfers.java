package dev.banyan.overlay.member;

import dev.banyan.overlay.fetch.Fetches;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.overlay.lazy.Lazy;
import dev.banyan.overlay.patch.Patches;
import dev.banyan.overlay.release.Releases;
import dev.banyan.overlay.release.receive.ReceiveStorage;
import dev.banyan.overlay.transfers.FileSender;
import dev.banyan.overlay.transfers.GroupTransfers;
import dev.banyan.overlay.transfers.TransferWiring;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;

/** The transfers of one session, and the features that build on them, each of which starts on its own first use. Any thread. */
final class SessionTransfers {
    /** The parts of the member, which outlive the session. */
    record Wiring(GroupMember member, MemberLabels labels, ReceiveStorage storage, Releases releases) {}

    private final GroupTransfers transfers;
    private final Patches patches;
    private final Lazy<FileSender> sender;
    private final Lazy<Fetches> fetches;

    SessionTransfers(GroupContext group, NodeServices node, Wiring parts) {
        TransferServices services = node.transfers().get();
        TransferWiring wiring = new TransferWiring(
                group,
                services.factory(),
                services.sendSettings(),
                services.numbers(),
                parts.member().history(),
                services.sources(),
                parts.member()::memberIds);
        this.fetches = new Lazy<>(() ->
                new Fetches(wiring, transfers(), node.fetch().get(), patches().offers()));
        this.patches = new Patches(
                wiring,
                services.patchMode(),
                () -> new Patches.Wiring(
                        wiring,
                        transfers(),
                        node.patches().get(),
                        parts.member().queries(),
                        parts.member()::sites,
                        parts.member()::downloads,
                        parts.storage()::directory,
                        () -> node.fetch().get().store()));
        this.transfers = new GroupTransfers(wiring, parts.storage(), parts.releases(), fetches, patches);
        this.sender = new Lazy<>(() -> new FileSender(
                wiring,
                transfers,
                new KnownMembers(parts.member(), parts.labels()),
                parts.releases().stamps(),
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

    private record KnownMembers(GroupMember member, MemberLabels labels) implements FileSender.Members {
        @Override
        public int count() {
            return member.memberIds().size();
        }

        @Override
        public List<String> resolve(List<String> recipients) {
            return labels.named(recipients);
        }

        @Override
        public List<String> unreachable() {
            return member.unreachable().names();
        }

        @Override
        public List<String> older() {
            return member.memberIds().stream()
                    .filter(other -> member.linkAddressOf(other).isEmpty())
                    .map(NodeId::name)
                    .toList();
        }
    }
}
