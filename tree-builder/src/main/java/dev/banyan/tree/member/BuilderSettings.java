package dev.banyan.tree.member;

import dev.banyan.tree.config.Section;
import dev.banyan.tree.narada.Narada;
import dev.banyan.tree.narada.NaradaSettings;
import dev.banyan.tree.nice.Nice;
import dev.banyan.tree.nice.NiceSettings;
import dev.banyan.tree.planned.Planned;
import dev.banyan.tree.planned.PlannedSettings;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.random.RandomGenerator;

/** The choice of a group's tree builder, and the settings of all builders. Builders are created only here. */
public record BuilderSettings(
        BuilderProtocol protocol, NiceSettings nice, NaradaSettings narada, PlannedSettings planned) {
    /**
     * Reads the section {@code banyan.tree}. The settings of unused protocols are validated too, so that switching
     * protocols reveals no new errors.
     */
    public static BuilderSettings from(Section tree) {
        String name = tree.text("protocol");
        return new BuilderSettings(
                BuilderProtocol.named(name)
                        .orElseThrow(() -> tree.invalid(
                                "protocol", "must be one of " + BuilderProtocol.names() + ", was '" + name + "'")),
                NiceSettings.from(tree.section("nice")),
                NaradaSettings.from(tree.section("narada")),
                PlannedSettings.from(tree.section("planned")));
    }

    /**
     * Creates a builder. The builder does nothing if the member accepts no connections or is on a metered network.
     *
     * @param random the builder's only source of randomness
     */
    public TreeProtocol create(Member self, RandomGenerator random) {
        if (!self.id().isDialable() || self.isMetered()) {
            return new NoOpBuilder();
        }
        return switch (protocol) {
            case NICE -> new Nice(self.id(), nice, random);
            case NARADA -> new Narada(self.id(), narada, random);
            case PLANNED -> new Planned(self, planned, random);
        };
    }
}
