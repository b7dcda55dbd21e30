package dev.banyan.tree.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.charset.StandardCharsets;

/**
 * Serves a HOCON file without its '#' comment lines, blank lines and indentation. This speeds up parsing, because the
 * parser would create tokens for them. Line numbers differ from those of the original file.
 */
final class UncommentedFile extends URLStreamHandler {
    private final URL original;

    private UncommentedFile(URL original) {
        this.original = original;
    }

    /** Returns a URL with the same string form, which serves the stripped content. */
    @SuppressWarnings("deprecation") // URL.of accepts neither a space in a path nor another handler for file:
    static URL of(URL original) throws MalformedURLException {
        return new URL(null, original.toString(), new UncommentedFile(original));
    }

    @Override
    protected URLConnection openConnection(URL url) {
        return new URLConnection(url) {
            @Override
            public void connect() {}

            @Override
            public InputStream getInputStream() throws IOException {
                try (InputStream in = original.openStream()) {
                    String text = strip(new String(in.readAllBytes(), StandardCharsets.UTF_8));
                    return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
                }
            }
        };
    }

    static String strip(String text) {
        if (text.contains("\"\"\"")) {
            // Leave the file unchanged, because any line may be part of a multi-line string.
            return text;
        }
        StringBuilder kept = new StringBuilder();
        for (String line : text.split("\n", -1)) {
            String content = line.trim();
            if (!content.isEmpty() && content.charAt(0) != '#') {
                kept.append(content).append('\n');
            }
        }
        return kept.toString();
    }
}
