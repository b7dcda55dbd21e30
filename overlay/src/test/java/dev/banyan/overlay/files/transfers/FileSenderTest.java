package dev.banyan.overlay.files.transfers;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.BulkSettings;
import dev.banyan.overlay.engine.bulk.disk.DiskPool;
import dev.banyan.overlay.engine.bulk.disk.DiskPoolSettings;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.engine.state.QuerySignatures;
import dev.banyan.overlay.files.release.ReleaseStamps;
import dev.banyan.overlay.files.release.receive.StoredClock;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.tree.config.Section;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileSenderTest {
    @TempDir
    Path directory;

    @Test
    void aFileThatIsSentWhileTheGroupEndsIsClosedAndFails() throws Exception {
        DiskPool disk = new DiskPool(new DiskPoolSettings(1, false, 1), "a");
        Section bulk = Section.at(ConfigFactory.load(), "banyan").section("bulk");
        FakeGroup group = new FakeGroup();
        TransferWiring wiring = group.wiring(new TransferFactory(
                null, disk, BulkSettings.from(bulk), null, null, System::nanoTime, DiskBudget.withoutLimits()));
        List<GroupTransfers.Sending> submitted = new ArrayList<>();
        ReleaseStamps stamps = new ReleaseStamps(
                new QueryService(1000, null, new QuerySignatures(MessageSignatures.none(), "", "")),
                name -> 0,
                new StoredClock(Optional.empty(), Runnable::run, InstantSource.system()));
        stamps.setOffersKnown(true);
        FileSender sender = new FileSender(
                wiring, (send, content, limit) -> submitted.add(send), new TwoMembers(), stamps, null, new NoOffers());

        Transfer transfer =
                sender.send(Files.writeString(directory.resolve("file"), "content"), SendOptions.defaults());
        group.end();

        assertThat(transfer.completion())
                .failsWithin(SOON)
                .withThrowableThat()
                .withMessageContaining("this node has left the group");
        disk.close();
        assertThat(disk.awaitTermination(SOON)).isTrue();
        group.runTasks();
        assertThatThrownBy(() -> submitted.get(0).file().readAll()).hasCauseInstanceOf(ClosedChannelException.class);
    }

    private static final class TwoMembers implements FileSender.Members {
        @Override
        public Supplier<List<String>> recentRoots() {
            return List::of;
        }

        @Override
        public boolean areOnLan() {
            return false;
        }

        @Override
        public List<String> unreachable(List<String> recipients) {
            return List.of();
        }

        @Override
        public int count() {
            return 2;
        }

        @Override
        public List<String> resolve(List<String> recipients) {
            return recipients;
        }
    }
}
