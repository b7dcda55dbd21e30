package dev.banyan.overlay.node.control;

import dev.banyan.overlay.OverlayException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.Version;

/** Checks that the class path has the Pekko modules that a node needs, all in the same supported version. Opens no jar files itself. */
public final class Dependencies {
    private static final Pattern VERSION = Pattern.compile("1\\.(\\d{1,4})\\..*");
    private static final int MINOR_MIN = 7;

    /** @param type a class of the module that the node loads anyway, in a package that no other module has */
    private record PekkoModule(String artifact, String type) {}

    private static final List<PekkoModule> COMMON_MODULES = List.of(
            new PekkoModule("pekko-actor-typed", "actor.typed.ActorRef"),
            new PekkoModule("pekko-stream", "stream.Graph"),
            new PekkoModule("pekko-slf4j", "event.slf4j.Slf4jLogger"));

    private static final List<PekkoModule> CORE_NODE_MODULES = List.of(
            new PekkoModule("pekko-cluster-typed", "cluster.typed.ClusterCommand"),
            new PekkoModule("pekko-cluster", "cluster.ClusterMessage"),
            new PekkoModule("pekko-distributed-data", "cluster.ddata.ReplicatedData"),
            new PekkoModule("pekko-remote", "remote.artery.InboundContext"),
            new PekkoModule("pekko-protobuf-v3", "protobufv3.internal.MessageLiteOrBuilder"));

    private Dependencies() {}

    /** @throws OverlayException with a one-line message if a module is missing or has the wrong version */
    static void check(boolean edge) {
        String version = Version.current();
        requireSupported(version);
        COMMON_MODULES.forEach(module -> require(module, version, "every node needs it"));
        if (!edge) {
            CORE_NODE_MODULES.forEach(module ->
                    require(module, version, "a core node needs it, but an edge node (banyan.role) does not"));
        }
    }

    public static void requireSupported(String version) {
        Matcher parts = VERSION.matcher(version);
        if (!parts.matches() || Integer.parseInt(parts.group(1)) < MINOR_MIN) {
            throw new OverlayException(
                    "Banyan needs Pekko 1." + MINOR_MIN + " or a later 1.x, but the class path has pekko-actor "
                            + version + "; import pekko-bom_2.13 in a supported version");
        }
    }

    private static void require(PekkoModule module, String version, String neededBy) {
        Package modulePackage;
        try {
            modulePackage = Class.forName(
                            "org.apache.pekko." + module.type(), false, Dependencies.class.getClassLoader())
                    .getPackage();
        } catch (ClassNotFoundException | NoClassDefFoundError e) {
            throw new OverlayException(module.artifact() + "_2.13 is missing from the class path; " + neededBy, e);
        }
        // In a shaded jar, the manifest describes the application, so trust its version only if the title matches.
        if (module.artifact().equals(modulePackage.getImplementationTitle())
                && !version.equals(modulePackage.getImplementationVersion())) {
            throw new OverlayException("the class path mixes pekko-actor " + version + " with " + module.artifact()
                    + " " + modulePackage.getImplementationVersion()
                    + "; import pekko-bom_2.13 to give all Pekko modules the same version");
        }
    }
}
