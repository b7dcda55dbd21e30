package dev.banyan.overlay.node;

import dev.banyan.overlay.group.enrol.LocalMachine;
import dev.banyan.overlay.node.control.StateDirectory;
import dev.banyan.tree.config.Section;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** Names an embedded node whose settings have no name. The host name alone would not do: a host may run several instances. */
final class DefaultName {
    private DefaultName() {}

    /** Returns the name in the state directory, or a new one. Empty if the node has a name, or a certificate that a name must match. */
    static Optional<String> of(Section banyan) {
        if (!banyan.optionalText("name").isEmpty()
                || banyan.section("security").optionalPath("certificate").isPresent()) {
            return Optional.empty();
        }
        return banyan.optionalPath("state-directory")
                .flatMap(StateDirectory::savedName)
                .or(() -> {
                    String host = LocalMachine.defaultNodeName("").split("\\.", -1)[0];
                    String suffix = HexFormat.of()
                            .toHexDigits(ThreadLocalRandom.current().nextInt());
                    return Optional.of(LocalMachine.sanitizedName(host + "-" + suffix));
                });
    }
}
