package dev.banyan.overlay.files.patch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.SparseSample;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SentVersionsTest {
    @TempDir
    Path directory;

    private int sends;

    private SentVersions store(long bytesMax) {
        return new SentVersions(directory.resolve("sent"), bytesMax, Runnable::run, DiskBudget.withoutLimits());
    }

    private void send(SentVersions store, String name, String text) throws IOException {
        SourceContent content = Base.fileOpener(Files.writeString(directory.resolve("file"), text))
                .open();
        store.retain(name, Base.fingerprint(content), content);
        content.close();
        // The clock of the file system is coarser than these sends.
        for (Base newest : store.findBases(name).stream().limit(1).toList()) {
            SourceContent copy = newest.opener().open();
            Files.setLastModifiedTime(copy.path(), FileTime.from(Instant.now().minusSeconds(100 - sends++)));
            copy.close();
        }
    }

    private static List<String> texts(SentVersions store, String name) throws IOException {
        List<String> texts = new ArrayList<>();
        for (Base base : store.findBases(name)) {
            SourceContent content = base.opener().open();
            texts.add(new String(content.readAll(), StandardCharsets.UTF_8));
            content.close();
        }
        return texts;
    }

    @Test
    void keepsTheLastVersionAndItsBasesAcrossARestart() throws IOException {
        for (int build = 1; build <= 7; build++) {
            send(store(1000), "app-1." + build + ".jar", "" + build);
        }

        assertThat(texts(store(1000), "app-2.0.jar")).containsExactly("7", "6", "5", "4", "3");
    }

    @Test
    void aFrequentNameDoesNotEvictTheOnlyVersionOfAnother() throws IOException {
        SentVersions store = store(3);
        send(store, "rare", "r");
        for (String text : List.of("a", "b", "c")) {
            send(store, "frequent", text);
        }
        send(store, "large", "xx");

        assertThat(texts(store, "rare")).containsExactly("r");
        assertThat(texts(store, "frequent")).containsExactly("c", "b");
        assertThat(texts(store, "large")).isEmpty();
    }

    @Test
    void aCopyKeepsItsHoles() throws IOException {
        Path image = SparseSample.write(directory.resolve("disk.img"));
        SentVersions store = store(100 << 20);
        try (SourceContent content = Base.fileOpener(image).open()) {
            store.retain("disk.img", Base.fingerprint(content), content);
        }

        SparseSample.assertSparseCopy(image, store.items().getFirst().path());
    }

    @Test
    void readsFormat1AndRemovesAnInterruptedCopy() throws IOException {
        Path sent = Files.createDirectory(directory.resolve("sent"));
        Path stored = Files.writeString(
                sent.resolve(
                        "1.1f00d7656c91e7f61d83abe20ac8b0086eaae94e65a3bb1ca66fd5b8ceeabbdf.1-0c0beacef8877bbf2416eb00f2b5dc96"),
                "a");
        Path interrupted = Files.writeString(sent.resolve(".new"), "b");

        store(10).sweep();

        SourceContent content = Base.fileOpener(stored).open();
        assertThat(store(10).findBases("app-1.2.jar")).extracting(Base::id).containsExactly(Base.fingerprint(content));
        content.close();
        assertThat(interrupted).doesNotExist();
    }
}
