package dev.banyan.overlay.node.control;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.module.paramnames.ParameterNamesModule;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.net.link.NettySelfTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Checks the Netty, Jackson and SLF4J that a node shares with its application; {@link Dependencies} checks Pekko. If
 * the jars of one library differ in version, they are tested instead of refused, because such a mix often works. The
 * test runs before the node starts any thread, because Pekko would exit the JVM on a {@link LinkageError}.
 *
 * <p>This class must load without any of these libraries.
 */
public final class HostLibraries {
    /** Advice for error messages. The option loads all jars on the module path, and the JDK modules that class-path applications get. */
    private static final String ADD_MODULES = "start Java with --add-modules ALL-MODULE-PATH,ALL-DEFAULT";

    /** The bundled CBOR parser calls a constructor that jackson-core has since 2.18. */
    private static final int JACKSON_MINOR_MIN = 18;

    /** @param className a class in the jar, for detecting the jar; one that the node would load anyway */
    private record Jar(String group, String artifact, String className) {}

    private static final List<Jar> NETTY = List.of(
            new Jar("io.netty", "netty-common", "io.netty.util.ReferenceCounted"),
            new Jar("io.netty", "netty-buffer", "io.netty.buffer.ByteBufAllocator"),
            new Jar("io.netty", "netty-transport", "io.netty.channel.ChannelHandler"),
            new Jar("io.netty", "netty-handler", "io.netty.handler.ssl.SslProvider"));

    private static final List<Jar> JACKSON = List.of(
            new Jar("com.fasterxml.jackson.core", "jackson-core", "com.fasterxml.jackson.core.Versioned"),
            new Jar("com.fasterxml.jackson.core", "jackson-databind", "com.fasterxml.jackson.databind.Module"),
            new Jar(
                    "com.fasterxml.jackson.core",
                    "jackson-annotations",
                    "com.fasterxml.jackson.annotation.JsonCreator"));

    private static final Jar SLF4J = new Jar("org.slf4j", "slf4j-api", "org.slf4j.Logger");

    private static volatile boolean checked;

    private HostLibraries() {}

    /**
     * Checks the libraries, and starts a node.
     *
     * @throws OverlayException with a one-line message that names the remedy, if a library is missing or incompatible
     */
    public static <T> T checkAndStart(Supplier<T> start) {
        try {
            if (!checked) {
                check();
                checked = true;
            }
            return start.get();
        } catch (LinkageError e) {
            throw explain(e);
        }
    }

    private static void check() {
        load(SLF4J);
        JACKSON.forEach(HostLibraries::load);
        NETTY.forEach(HostLibraries::load);
        if (Jackson.isTooOld()) {
            throw jacksonFault(null);
        }
        try {
            if (!haveSameVersion(JACKSON, 2)) {
                Jackson.selfTest();
            }
        } catch (LinkageError e) {
            throw jacksonFault(e);
        }
        try {
            if (!haveSameVersion(NETTY, 3)) {
                NettySelfTest.run();
            }
        } catch (LinkageError e) {
            throw nettyFault(e);
        }
        if (ModuleLayer.boot().findModule("jdk.net").isEmpty()) {
            LoggerFactory.getLogger(HostLibraries.class)
                    .warn("downloads will fail without the module jdk.net; start Java with --add-modules jdk.net");
        }
    }

    private static Class<?> load(Jar jar) {
        try {
            return Class.forName(jar.className(), false, HostLibraries.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            String name = jar.group() + ":" + jar.artifact();
            throw new OverlayException(
                    usesModulePath()
                            ? "Java has not loaded " + name
                                    + ", because no module requires it; put it on the module path, and " + ADD_MODULES
                            : name + " is missing from the class path; every node needs it",
                    e);
        }
    }

    private static boolean usesModulePath() {
        return HostLibraries.class.getModule().isNamed();
    }

    /** Whether the first {@code parts} numbers of all versions are known and equal. */
    private static boolean haveSameVersion(List<Jar> jars, int parts) {
        List<Optional<List<String>>> versions = jars.stream()
                .map(jar -> version(jar)
                        .map(text -> List.of(text.split("\\.", -1)))
                        .map(all -> all.subList(0, Math.min(parts, all.size()))))
                .distinct()
                .toList();
        return versions.size() == 1 && versions.getFirst().isPresent();
    }

    /** Returns the jar's version; empty in a shaded jar, whose manifest describes the application instead. */
    private static Optional<String> version(Jar jar) {
        Class<?> type = load(jar);
        ModuleDescriptor module = type.getModule().getDescriptor();
        if (module != null) {
            return module.rawVersion();
        }
        Package jarPackage = type.getPackage();
        String title = String.valueOf(jarPackage.getImplementationTitle()).replace('/', '-');
        return title.equalsIgnoreCase(jar.artifact())
                ? Optional.ofNullable(jarPackage.getImplementationVersion())
                : Optional.empty();
    }

    private static String describeVersions(List<Jar> jars) {
        return jars.stream()
                .map(jar -> jar.artifact() + " " + version(jar).orElse("of unknown version"))
                .collect(Collectors.joining(", "));
    }

    private static OverlayException jacksonFault(@Nullable LinkageError cause) {
        String message = "Banyan needs Jackson 2." + JACKSON_MINOR_MIN
                + " or a later 2.x in matching versions, but the application has " + describeVersions(JACKSON)
                + "; import com.fasterxml.jackson:jackson-bom in a supported version";
        return cause == null ? new OverlayException(message) : new OverlayException(message, cause);
    }

    private static OverlayException nettyFault(LinkageError cause) {
        return new OverlayException(
                "Banyan cannot run on the application's Netty: " + describeVersions(NETTY)
                        + "; import io.netty:netty-bom to give all Netty modules one current version of 4.1 or 4.2",
                cause);
    }

    /** Explains an error that the checks missed. The library at fault is inferred from the message and the top stack frame. */
    private static OverlayException explain(LinkageError error) {
        Throwable reason =
                error instanceof ExceptionInInitializerError && error.getCause() != null ? error.getCause() : error;
        String dottedMessage = String.valueOf(reason.getMessage()).replace('/', '.');
        Optional<String> module = ModuleFinder.ofSystem().findAll().stream()
                .map(reference -> reference.descriptor())
                .filter(jdk -> ModuleLayer.boot().findModule(jdk.name()).isEmpty())
                .filter(jdk -> jdk.packages().contains(dottedMessage.replaceFirst("\\.[^.]*$", "")))
                .map(ModuleDescriptor::name)
                .findFirst();
        if (module.isPresent()) {
            return new OverlayException("Banyan needs the module " + module.get() + "; " + ADD_MODULES, error);
        }
        StackTraceElement[] stack = reason.getStackTrace();
        String messageAndClass = dottedMessage + " " + (stack.length == 0 ? "" : stack[0].getClassName());
        if (messageAndClass.contains("io.netty.")) {
            return nettyFault(error);
        }
        if (messageAndClass.contains("com.fasterxml.jackson.")) {
            return jacksonFault(error);
        }
        return new OverlayException(
                "a library that Banyan needs is missing or incompatible: " + reason + "; "
                        + (usesModulePath() ? ADD_MODULES : "check the application's exclusions and managed versions"),
                error);
    }

    /** A separate class, so that the outer one loads without Jackson: verifying these methods loads its classes. */
    private static final class Jackson {
        record Sample(String text, Optional<Long> number, List<Double> values) {}

        static boolean isTooOld() {
            Version core = com.fasterxml.jackson.core.json.PackageVersion.VERSION;
            return core.getMinorVersion() < JACKSON_MINOR_MIN;
        }

        static void selfTest() {
            for (ObjectMapper mapper : List.of(new CBORMapper(), new ObjectMapper())) {
                mapper.registerModules(new ParameterNamesModule(JsonCreator.Mode.PROPERTIES), new Jdk8Module());
                try {
                    mapper.readValue(
                            mapper.writeValueAsBytes(new Sample("a", Optional.of(1L), List.of(0.5))), Sample.class);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }
}
