package dev.banyan.overlay.node.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.FileDamage;
import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.node.Nodes;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class StateDirectoryTest {
    @TempDir
    Path directory;

    @Test
    void incarnationsGrowAlsoWhenTheClockWasSetBack() {
        try (StateDirectory state = StateDirectory.acquire(directory, "n")) {
            assertThat(state.nextIncarnation(1_000)).isEqualTo(1_000);
            assertThat(state.nextIncarnation(5_000)).isEqualTo(5_000);
        }
        try (StateDirectory state = StateDirectory.acquire(directory, "n")) {
            assertThat(state.nextIncarnation(3_000)).isEqualTo(10_000);
        }
    }

    @Test
    void readsTheEdgeEpochOfFormatOneAndIgnoresAnythingElse() throws Exception {
        try (StateDirectory state = StateDirectory.acquire(directory, "n")) {
            assertThat(state.edgeEpoch()).isZero();
            Files.writeString(directory.resolve("edges"), "banyan-edges 1\n3\n");
            assertThat(state.edgeEpoch()).isEqualTo(3);
            state.rememberEdgeEpoch(4);
            assertThat(state.edgeEpoch()).isEqualTo(4);
            for (String text : new String[] {"", "banyan-edges 2\n3\n", "banyan-edges 1\n-3\n", "banyan-edges 1\n"}) {
                Files.writeString(directory.resolve("edges"), text);
                assertThat(state.edgeEpoch()).as(text).isZero();
            }
        }
    }

    @Test
    void ignoresAnEdgeEpochWithAFlippedBit() throws Exception {
        try (StateDirectory state = StateDirectory.acquire(directory, "n")) {
            state.rememberEdgeEpoch(4);
            Path file = directory.resolve("edges");
            Files.writeString(file, Files.readString(file).replace("\n4\n", "\n5\n"));

            assertThat(state.edgeEpoch()).isZero();
        }
    }

    @Test
    void aNodeInAnApplicationCreatesItsDirectories() {
        Path state = directory.resolve("data/state");
        Path received = directory.resolve("data/received");
        Overlay.start(Nodes.settings("a")
                        .with("banyan.state-directory", state.toString())
                        .with("banyan.bulk.receive-directory", received.toString()))
                .crash();
        assertThat(state.resolve("incarnation")).exists();
        assertThat(received).isDirectory();
    }

    @Test
    void aSecondNodeOfTheDirectoryIsToldWhoHasIt() {
        try (StateDirectory state = StateDirectory.acquire(directory, "n")) {
            assertThatThrownBy(() -> StateDirectory.acquire(directory, "n"))
                    .isInstanceOf(OverlayException.class)
                    .hasMessageContaining("node n")
                    .hasMessageContaining("process " + ProcessHandle.current().pid())
                    .hasMessageContaining(directory.toString())
                    .hasMessageContaining("banyan.state-directory");
            assertThat(state.members()).isEmpty();
        }
        StateDirectory.acquire(directory, "n").close();
    }

    @Test
    void aSecondPathToTheDirectoryIsTheSameDirectory() throws Exception {
        Path state = Files.createDirectory(directory.resolve("state"));
        Path link = Files.createSymbolicLink(directory.resolve("link"), state);
        try (StateDirectory first = StateDirectory.acquire(state, "n")) {
            assertThatThrownBy(() -> StateDirectory.acquire(link, "m"))
                    .isInstanceOf(OverlayException.class)
                    .hasMessageContaining("node m cannot start")
                    .hasMessageContaining(link.toString());
            assertThat(first.members()).isEmpty();
        }
        StateDirectory.acquire(link, "m").close();
    }

    @Test
    void aNodeOfAnotherClassLoaderIsToldWhoHasTheDirectory() throws Exception {
        URL[] classes = {
            StateDirectory.class.getProtectionDomain().getCodeSource().getLocation()
        };
        try (StateDirectory first = StateDirectory.acquire(directory, "n");
                URLClassLoader loader = new OwnStateDirectory(classes)) {
            Method take = loader.loadClass(StateDirectory.class.getName())
                    .getDeclaredMethod("acquire", Path.class, String.class);
            take.setAccessible(true);
            assertThat(take.getDeclaringClass()).isNotEqualTo(StateDirectory.class);
            assertThatThrownBy(() -> take.invoke(null, directory, "m"))
                    .cause()
                    .isInstanceOf(OverlayException.class)
                    .hasMessageContaining("process " + ProcessHandle.current().pid());
            assertThat(first.members()).isEmpty();
        }
    }

    /** Loads the class anew, as a second application in the same JVM does, and shares the rest. */
    private static final class OwnStateDirectory extends URLClassLoader {
        OwnStateDirectory(URL[] classes) {
            super(classes, StateDirectoryTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(StateDirectory.class.getName())) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Test
    void savesNoMembersAfterReleasingTheDirectory() {
        StateDirectory state = StateDirectory.acquire(directory, "n");
        state.close();

        state.rememberMembers(List.of("host1:1"));

        assertThat(directory.resolve("members")).doesNotExist();
    }

    @Test
    void remembersMembersAndPassesOverWhatIsNoAddress() throws Exception {
        try (StateDirectory state = StateDirectory.acquire(directory, "n")) {
            state.rememberMembers(List.of("host1:1", "host2:2"));
            assertThat(state.members()).containsExactly("host1:1", "host2:2");
            Files.writeString(directory.resolve("members"), "host1:1\n\u0000garbage\nhost3:99999\n");
            assertThat(state.members()).containsExactly("host1:1");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"incarnation", "incarnation.copy"})
    void theIncarnationSurvivesDamageToEitherFile(String name) throws Exception {
        long last = 1_700_000_012_345L;
        IncarnationFile file = new IncarnationFile(directory.resolve("incarnation"));
        file.write(last);

        FileDamage.forEach(
                directory.resolve(name), () -> assertThat(file.read()).isBetween(last, last + 10_000));
    }

    @Test
    void noIncarnationIsRepeatedIfBothFilesAreDamagedAndTheClockIsBehind() throws Exception {
        long last = 1_711_111_111_111L;
        try (StateDirectory state = StateDirectory.acquire(directory, "n")) {
            for (long place = 1; place < last; place *= 10) {
                Files.writeString(directory.resolve("incarnation"), Long.toString(last - place));
                Files.writeString(directory.resolve("incarnation.copy"), "damaged");

                assertThat(state.nextIncarnation(1_000)).isNotIn(last, last + 1);
            }
        }
    }

    @Test
    void aDamagedIncarnationWithoutACopyIsTakenFromTheClock() throws Exception {
        Files.write(directory.resolve("incarnation"), new byte[13]);
        try (StateDirectory state = StateDirectory.acquire(directory, "n")) {
            assertThat(state.nextIncarnation(1_000)).isEqualTo(1_000);
        }
    }

    @Test
    void theIncarnationOfAnEarlierReleaseOverridesTheCopy() throws Exception {
        try (StateDirectory state = StateDirectory.acquire(directory, "n")) {
            state.nextIncarnation(1_700_000_012_345L);
            assertThat(directory.resolve("incarnation")).hasContent("1700000012345");
            Files.writeString(directory.resolve("incarnation"), "1700000567890");

            assertThat(state.nextIncarnation(1)).isEqualTo(1_700_000_572_890L);
        }
    }
}
