package dev.banyan.overlay.transfers;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.bulk.disk.DiskPool;
import dev.banyan.overlay.bulk.disk.DiskPoolSettings;
import dev.banyan.overlay.bulk.disk.PartialCopyCleaner;
import dev.banyan.overlay.fetch.FetchResources;
import dev.banyan.overlay.fetch.origin.OriginSettings;
import dev.banyan.overlay.group.GroupCommand;
import dev.banyan.overlay.group.GroupHost;
import dev.banyan.overlay.group.GroupSettings;
import dev.banyan.overlay.member.MemberLabels;
import dev.banyan.overlay.release.ReleaseStamps;
import dev.banyan.overlay.state.QuestionDesk;
import dev.banyan.overlay.state.Tables;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.NodeId;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileSenderTest {
    @TempDir
    Path directory;

    @Test
    void aFileThatIsSentWhileTheGroupEndsIsClosedAndFails() throws Exception {
        DiskPool disk = new DiskPool(new DiskPoolSettings(1, false, 1), "a");
        TransferFactory transfers = new TransferFactory(
                null, disk, null, null, null, null, PartialCopyCleaner.NONE, null, null, Set.of(), System::nanoTime);
        GroupHost host = new GroupHost(
                new NodeId("a", 17, "127.0.0.1:1"),
                "127.0.0.1:2",
                null,
                transfers,
                new FetchResources(OriginSettings.defaults(), "a"),
                GroupSettings.from(Section.at(ConfigFactory.load(), "banyan")),
                new AtomicLong(),
                new AtomicInteger(),
                null,
                (group, event) -> {},
                false,
                System::nanoTime);
        CompletableFuture<String> ended = new CompletableFuture<>();
        List<GroupCommand> unheard = new ArrayList<>();
        FileSender sender = new FileSender(
                "g",
                host,
                command -> {
                    ended.complete("this node has left the group");
                    unheard.add(command);
                },
                () -> 1,
                new MemberLabels(new Tables("g", 1000, (table, value) -> new CompletableFuture<>())),
                new TransferTraces("a", "g"),
                new ReleaseStamps(new QuestionDesk(1000, null), name -> 0),
                ended);

        Transfer transfer =
                sender.send(Files.writeString(directory.resolve("file"), "content"), SendOptions.defaults());

        assertThat(transfer.completion())
                .failsWithin(SOON)
                .withThrowableThat()
                .withMessageContaining("this node has left the group");
        disk.close();
        assertThat(disk.awaitEnd(SOON)).isTrue();
        assertThatThrownBy(() ->
                        ((GroupCommand.SendFile) unheard.get(0)).file().file().readAll())
                .hasCauseInstanceOf(ClosedChannelException.class);
    }
}
