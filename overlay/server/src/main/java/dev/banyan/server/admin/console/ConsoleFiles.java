package dev.banyan.server.admin.console;

import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;

/** Serves the web console's static files and JavaScript libraries from the class path. They contain no node data. */
public final class ConsoleFiles extends AllDirectives {
    private static final String DIRECTORY = "dev/banyan/server/admin/console/";
    private static final ContentType HTML = ContentTypes.TEXT_HTML_UTF8;
    private static final ContentType CSS = MediaTypes.TEXT_CSS.toContentType(HttpCharsets.UTF_8);
    private static final ContentType SCRIPT = MediaTypes.APPLICATION_JAVASCRIPT.toContentType(HttpCharsets.UTF_8);

    /** The Content Security Policy: only resources of this origin, and no inline scripts or styles. */
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
            + " img-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static final List<HttpHeader> HEADERS = List.of(
            RawHeader.create("Content-Security-Policy", POLICY),
            RawHeader.create("X-Content-Type-Options", "nosniff"),
            RawHeader.create("X-Frame-Options", "DENY"),
            RawHeader.create("Referrer-Policy", "no-referrer"),
            RawHeader.create("Cross-Origin-Opener-Policy", "same-origin"),
            RawHeader.create("Cross-Origin-Resource-Policy", "same-origin"),
            // Browsers must revalidate, because an upgrade of the node changes the files.
            RawHeader.create("Cache-Control", "no-cache"));

    private static final Pattern SCRIPT_NAME = Pattern.compile("[a-z]+\\.js");

    private static final List<String> LIBRARIES = List.of("d3-hierarchy.min.js", "uPlot.esm.js", "uPlot.min.css");

    private final Map<String, Entry> files = new LinkedHashMap<>();

    private record Entry(String resource, ContentType type) {}

    public ConsoleFiles() {
        files.put("index.html", new Entry(DIRECTORY + "index.html", HTML));
        files.put("console.css", new Entry(DIRECTORY + "console.css", CSS));
        files.put("icon.svg", new Entry(DIRECTORY + "icon.svg", MediaTypes.IMAGE_SVG_XML.toContentType()));

        addLibrary("d3-hierarchy", "dist/d3-hierarchy.min.js", SCRIPT);
        addLibrary("uplot", "dist/uPlot.esm.js", SCRIPT);
        addLibrary("uplot", "dist/uPlot.min.css", CSS);
    }

    /** Adds a file of a WebJar, unless the WebJar is missing, as it may be when an application embeds the node. */
    private void addLibrary(String name, String file, ContentType type) {
        webJarVersion(name)
                .ifPresent(version -> files.put(
                        file.substring(file.lastIndexOf('/') + 1),
                        new Entry("META-INF/resources/webjars/" + name + "/" + version + "/" + file, type)));
    }

    private static Optional<String> webJarVersion(String library) {
        String pomProperties = "META-INF/maven/org.webjars.npm/" + library + "/pom.properties";
        try (InputStream in = ConsoleFiles.class.getClassLoader().getResourceAsStream(pomProperties)) {
            if (in == null) {
                return Optional.empty();
            }
            Properties properties = new Properties();
            properties.load(in);
            return Optional.ofNullable(properties.getProperty("version"));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Whether a library that the console needs is missing from the class path. */
    public boolean lacksLibraries() {
        return !files.keySet().containsAll(LIBRARIES);
    }

    /** Serves a file, or rejects the request if the name is unknown. */
    public Route file(String name) {
        Entry entry = SCRIPT_NAME.matcher(name).matches() ? new Entry(DIRECTORY + name, SCRIPT) : files.get(name);
        return entry == null
                ? reject()
                : respondWithHeaders(HEADERS, () -> getFromResource(entry.resource(), entry.type()));
    }
}
