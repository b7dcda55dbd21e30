package dev.banyan.server.daemon.doctor;

import dev.banyan.overlay.base.platform.FileLinks;
import dev.banyan.overlay.base.platform.NativeLibraries;
import dev.banyan.overlay.base.platform.Scratch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Warns if this machine cannot load native libraries, or create symbolic links in the receive directory. Blocks. */
public final class PlatformCheck {
    /** The name of the check in a {@link Finding}. */
    public static final String NAME = "platform";

    private PlatformCheck() {}

    static List<Finding> run(Optional<Path> stateDirectory, Optional<Path> receiveDirectory) {
        return run(Scratch.systemDirectory(), stateDirectory, receiveDirectory);
    }

    static List<Finding> run(Path tempDirectory, Optional<Path> stateDirectory, Optional<Path> receiveDirectory) {
        boolean loadsLibraries = NativeLibraries.canExecute(tempDirectory)
                || stateDirectory
                        .filter(state -> Files.notExists(state) || NativeLibraries.canExecute(state))
                        .isPresent();
        Optional<String> libraryWarning =
                loadsLibraries ? Optional.empty() : Optional.of(NativeLibraries.noDirectoryWarning(tempDirectory));
        return Stream.of(libraryWarning, receiveDirectory.flatMap(FileLinks.system()::whyUnsupported))
                .flatMap(Optional::stream)
                .map(text -> Finding.warning(NAME, text))
                .toList();
    }
}
