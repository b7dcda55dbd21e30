package dev.banyan.tree.config;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.jar.JarFile;
import java.util.regex.Pattern;

/**
 * The class loader by which settings and classes of the application are found. Usually it is the thread's. But a thread of the common pool
 * has the JVM's, which sees neither the application nor this library where both are started from a jar of jars, as by Spring Boot.
 */
public final class ApplicationLoader {
    /** One for all nodes, since the library for settings parses all defaults anew for each other loader. */
    private static final ClassLoader OWN = new ReducedResources(ApplicationLoader.class.getClassLoader());

    private ApplicationLoader() {}

    /** Returns the calling thread's class loader if that is another one and finds this class; else {@link #own}. */
    public static ClassLoader find() {
        ClassLoader ofThread = Thread.currentThread().getContextClassLoader();
        return ofThread != null && ofThread != OWN.getParent() && seesUs(ofThread) ? ofThread : OWN;
    }

    /** Returns a class loader for the jars beside this one, whatever the calling thread has. */
    public static ClassLoader own() {
        return OWN;
    }

    private static boolean seesUs(ClassLoader loader) {
        try {
            return Class.forName(ApplicationLoader.class.getName(), false, loader) == ApplicationLoader.class;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /**
     * Each ActorSystem reads the manifests of all jars to compare the versions of Pekko's parts. Java checks the signature of a signed jar on that
     * occasion, which takes a tenth of a node's start with BouncyCastle on the class path. Pekko's defaults, four fifths of which are comments,
     * are served without them.
     */
    private static final class ReducedResources extends ClassLoader {
        private static final Pattern PEKKO_JAR = Pattern.compile("/pekko-[^/]*\\.jar!/[^/]*$");

        static {
            registerAsParallelCapable();
        }

        ReducedResources(ClassLoader parent) {
            super(parent);
        }

        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            List<URL> found = Collections.list(super.getResources(name));
            if (name.equals(JarFile.MANIFEST_NAME)) {
                found.removeIf(url -> !url.getPath().contains("pekko"));
            } else if (name.equals("reference.conf")) {
                for (int i = 0; i < found.size(); i++) {
                    if (PEKKO_JAR.matcher(found.get(i).getPath()).find()) {
                        found.set(i, UncommentedFile.of(found.get(i)));
                    }
                }
            }
            return Collections.enumeration(found);
        }
    }
}
