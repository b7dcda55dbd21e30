package dev.banyan.tree.config;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.jar.JarFile;
import java.util.regex.Pattern;

/**
 * Selects the class loader for the application's settings and classes, usually the thread's context class loader. On a
 * thread of the common {@code ForkJoinPool}, however, the context class loader is the system class loader. That loader
 * sees neither the application nor this library if they run from nested jars, as with Spring Boot.
 */
public final class ApplicationLoader {
    /** One instance for all nodes of the JVM, because Typesafe Config parses all defaults again for each loader. */
    private static final ClassLoader LIBRARY_LOADER =
            new ResourceFilteringLoader(ApplicationLoader.class.getClassLoader());

    private ApplicationLoader() {}

    /**
     * Returns the thread's context class loader if it differs from this library's loader and can see this class;
     * otherwise {@link #ofLibrary}.
     */
    public static ClassLoader find() {
        ClassLoader ofThread = Thread.currentThread().getContextClassLoader();
        return ofThread != null && !ofThread.equals(LIBRARY_LOADER.getParent()) && seesThisClass(ofThread)
                ? ofThread
                : LIBRARY_LOADER;
    }

    /** Returns a class loader for this library's class path, regardless of the calling thread. */
    public static ClassLoader ofLibrary() {
        return LIBRARY_LOADER;
    }

    private static boolean seesThisClass(ClassLoader loader) {
        try {
            return Class.forName(ApplicationLoader.class.getName(), false, loader) == ApplicationLoader.class;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /**
     * Speeds up a node's start by reducing the resources that Pekko reads.
     *
     * <p>It hides the manifests of non-Pekko jars. Each ActorSystem reads all manifests to compare the versions of
     * Pekko's modules. That makes Java verify signed jars, which takes a tenth of the start time if BouncyCastle is
     * present.
     *
     * <p>It also strips the comments from Pekko's reference.conf files, where they make up four fifths of the text.
     */
    private static final class ResourceFilteringLoader extends ClassLoader {
        private static final Pattern PEKKO_JAR = Pattern.compile("/pekko-[^/]*\\.jar!/[^/]*$");

        static {
            registerAsParallelCapable();
        }

        ResourceFilteringLoader(ClassLoader parent) {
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
