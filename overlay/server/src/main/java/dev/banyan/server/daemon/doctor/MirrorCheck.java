package dev.banyan.server.daemon.doctor;

import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.registry.MirrorProbe;
import dev.banyan.server.mirror.setup.RuntimeSurvey;
import dev.banyan.server.mirror.setup.RuntimeSurvey.Kind;
import dev.banyan.server.mirror.setup.RuntimeSurvey.Observation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds container runtimes that do not pull through the mirror. Such runtimes silently use the registry, so users would not notice. */
final class MirrorCheck {
    private static final String CHECK = "mirror";
    private static final int RESPONSE_TIMEOUT_MILLIS = 5000;

    private MirrorCheck() {}

    static List<Finding> run(MirrorSettings settings, boolean isNodeRunning) {
        if (!settings.hasRegistryPort()) {
            return List.of();
        }
        List<Finding> findings = new ArrayList<>(
                run(settings, Path.of("/"), isNodeRunning ? MirrorProbe.probeAll(settings) : List.of()));
        if (!isNodeRunning) {
            Stream.concat(Stream.of(settings.port()), settings.ports().keySet().stream())
                    .filter(port -> port > 0)
                    .flatMap(port -> checkResponsive(port, RESPONSE_TIMEOUT_MILLIS).stream())
                    .findFirst()
                    .ifPresent(findings::add);
        }
        return List.copyOf(findings);
    }

    /** Reports a port that is open but never responds. Runtimes hang on such a port, whereas a closed port makes them use the registry. */
    static Optional<Finding> checkResponsive(int port, int timeoutMillis) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), RESPONSE_TIMEOUT_MILLIS);
            socket.setSoTimeout(timeoutMillis);
            socket.getOutputStream().write("HEAD / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            var _ = socket.getInputStream().read();
            return Optional.empty();
        } catch (SocketTimeoutException e) {
            return Optional.of(Finding.problem(
                    CHECK,
                    "image pulls hang, because port " + port + " is open but does not respond; resume or kill the"
                            + " process that 'ss -ltnp sport = :" + port + "' shows"));
        } catch (IOException refused) {
            return Optional.empty();
        }
    }

    /** @param root the root directory of the machine's file system */
    static List<Finding> run(MirrorSettings settings, Path root, List<MirrorProbe> probes) {
        List<Observation> observations = RuntimeSurvey.examineAll(settings, root);
        // An installed runtime may be unused, so a bypass is a problem only if no runtime uses the mirror.
        boolean anyUsesMirror = observations.stream().anyMatch(observation -> observation.kind() == Kind.USES);
        List<Finding> findings = new ArrayList<>();
        for (Observation observation : observations) {
            if (observation.kind() != Kind.USES) {
                findings.add(new Finding(
                        CHECK,
                        observation.kind() == Kind.BROKEN || (observation.kind() == Kind.BYPASSES && !anyUsesMirror),
                        observation.text()));
            }
        }
        for (MirrorProbe probe : probes) {
            probe.failure()
                    .ifPresent(reason -> findings.add(Finding.problem(
                            CHECK, "the mirror of " + probe.registry() + " fails, so runtimes bypass it: " + reason)));
        }
        if (probes.isEmpty() || !probes.stream().allMatch(MirrorProbe::isUnused)) {
            return findings;
        }
        String unused = "no runtime has pulled through the mirror since the node started";
        if (observations.isEmpty()) {
            findings.add(Finding.warning(
                    CHECK,
                    unused + ", and no runtime's configuration is visible here; see"
                            + " 'banyan mirror setup', or set containerd.configure=true in the Helm chart"));
        } else if (findings.isEmpty()) {
            findings.add(Finding.warning(
                    CHECK,
                    unused + "; if this host has pulled an image, check that "
                            + settings.hostsDirectory()
                                    .map(path -> "containerd's config_path is " + path + ", and that ")
                                    .orElse("")
                            + "the runtime was restarted after its set-up"));
        }
        return findings;
    }
}
