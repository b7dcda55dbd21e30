package dev.banyan.server.doctor;

import dev.banyan.server.mirror.MirrorProbe;
import dev.banyan.server.mirror.MirrorSettings;
import dev.banyan.server.mirror.RuntimeSurvey;
import dev.banyan.server.mirror.RuntimeSurvey.Kind;
import dev.banyan.server.mirror.RuntimeSurvey.Observation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds container runtimes that do not pull through the mirror. They fall back silently, so their pulls still succeed. */
final class MirrorCheck {
    private static final String CHECK = "mirror";

    private MirrorCheck() {}

    static List<Finding> run(MirrorSettings settings, boolean isRunning) {
        return settings.isOn()
                ? run(settings, Path.of("/"), isRunning ? MirrorProbe.all(settings) : List.of())
                : List.of();
    }

    /** @param root of the machine's file system */
    static List<Finding> run(MirrorSettings settings, Path root, List<MirrorProbe> probes) {
        List<Observation> seen = RuntimeSurvey.of(settings, root);
        // An installed runtime may be unused, so a bypass is a problem only if none uses the mirror.
        boolean isConfigured = seen.stream().anyMatch(one -> one.kind() == Kind.USES);
        List<Finding> findings = new ArrayList<>();
        for (Observation one : seen) {
            if (one.kind() != Kind.USES) {
                findings.add(new Finding(
                        CHECK,
                        one.kind() == Kind.BROKEN || (one.kind() == Kind.BYPASSES && !isConfigured),
                        one.text()));
            }
        }
        for (MirrorProbe probe : probes) {
            probe.failure()
                    .ifPresent(reason -> findings.add(new Finding(
                            CHECK,
                            true,
                            "the mirror of " + probe.registry() + " fails, so runtimes bypass it: " + reason)));
        }
        if (probes.isEmpty() || !probes.stream().allMatch(MirrorProbe::isUnused)) {
            return findings;
        }
        String unused = "no runtime has pulled through the mirror since the node started";
        if (seen.isEmpty()) {
            findings.add(new Finding(
                    CHECK,
                    false,
                    unused + ", and no runtime's configuration is visible here; see"
                            + " 'banyan mirror setup', or set containerd.configure=true in the Helm chart"));
        } else if (findings.isEmpty()) {
            findings.add(new Finding(
                    CHECK,
                    false,
                    unused + "; if this host has pulled an image, check that "
                            + settings.hostsDirectory()
                                    .map(path -> "containerd's config_path is " + path + ", and that ")
                                    .orElse("")
                            + "the runtime was restarted after its set-up"));
        }
        return findings;
    }
}
