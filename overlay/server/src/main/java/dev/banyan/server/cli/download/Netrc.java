package dev.banyan.server.cli.download;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginSettings;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.cli.Console;
import dev.banyan.tree.config.TextFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The logins in the netrc file of the user who runs a command. Nodes never read a netrc file. The {@code default} entry is ignored, because it would
 * send a password to every server.
 */
final class Netrc {
    private static final int BYTES_MAX = 1 << 20;
    private static final Pattern TOKEN = Pattern.compile("\"(?<quoted>(?:[^\"\\\\]|\\\\.)*+)\"|(?<bare>[^\\s\\h]+)");
    private static final Pattern MACRO = Pattern.compile("(?ms)^[ \\t]*macdef\\s.*?(^[ \\t]*$|\\z)");

    /** {@code user:password} by lower-case host name. */
    private final Map<String, String> logins;

    private Netrc(Map<String, String> logins) {
        this.logins = logins;
    }

    /** Reads the file that {@code NETRC} names, else {@code .netrc} in the home directory. An unreadable file is reported and skipped. */
    static Netrc read(Console console, Map<String, String> environment) {
        String named = environment.getOrDefault("NETRC", "");
        Path file = named.isEmpty()
                ? Path.of(environment.getOrDefault("HOME", System.getProperty("user.home", "")), ".netrc")
                : Path.of(named);
        try {
            boolean isAbsent = named.isEmpty() && !Files.exists(file);
            return parse(isAbsent ? "" : TextFile.read(file, BYTES_MAX));
        } catch (IOException e) {
            console.notice("ignoring " + file + ", which cannot be read: " + SecretFiles.reason(e));
            return parse("");
        }
    }

    static Netrc parse(String text) {
        Map<String, String> logins = new HashMap<>();
        Map<String, String> entry = new HashMap<>();
        Iterator<String> tokens = tokens(text).iterator();
        while (tokens.hasNext()) {
            String keyword = tokens.next().toLowerCase(Locale.ROOT);
            if (keyword.equals("machine") || keyword.equals("default")) {
                addEntry(entry, logins);
                entry.clear();
            }
            if (List.of("machine", "login", "password", "account").contains(keyword) && tokens.hasNext()) {
                entry.put(keyword, tokens.next());
            }
        }
        addEntry(entry, logins);
        return new Netrc(logins);
    }

    private static List<String> tokens(String text) {
        List<String> tokens = new ArrayList<>();
        for (String line : MACRO.matcher(text).replaceAll("").lines().toList()) {
            Matcher token = TOKEN.matcher(line);
            String previous = "";
            // A token that starts with '#' begins a comment, unless it is a password.
            while (token.find() && (!token.group().startsWith("#") || previous.equals("password"))) {
                String quoted = token.group("quoted");
                previous = quoted == null ? token.group("bare") : quoted.replaceAll("\\\\(.)", "$1");
                tokens.add(previous);
            }
        }
        return tokens;
    }

    private static void addEntry(Map<String, String> entry, Map<String, String> logins) {
        String host = entry.get("machine");
        if (host != null && (entry.containsKey("login") || entry.containsKey("password"))) {
            logins.putIfAbsent(
                    host.toLowerCase(Locale.ROOT),
                    entry.getOrDefault("login", "") + ":" + entry.getOrDefault("password", ""));
        }
    }

    /** {@code user:password} for a host. */
    Optional<String> login(String host) {
        return Optional.ofNullable(logins.get(host.toLowerCase(Locale.ROOT)));
    }

    /** Adds the login for the URL's host, unless the URL is signed, or the URL or a header already has credentials. */
    FetchOptions addLogin(URI uri, FetchOptions options) {
        HttpUrl url = HttpUrl.of(uri);
        Optional<String> login = login(url.bareHost());
        if (login.isEmpty()
                || url.credentials().isPresent()
                || OriginSettings.defaults().http().sharing().isSigned(url)
                || options.headers().keySet().stream().anyMatch("Authorization"::equalsIgnoreCase)) {
            return options;
        }
        Map<String, String> headers = new HashMap<>(options.headers());
        headers.put("Authorization", OriginClient.basicAuthorization(login.get()));
        return options.withHeaders(headers);
    }
}
