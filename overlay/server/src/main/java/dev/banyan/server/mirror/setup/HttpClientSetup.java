package dev.banyan.server.mirror.setup;

import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.mirror.config.MirroredOrigin;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Generates the configuration snippets that point a client, such as apt or pip, at one port of the HTTP mirror. */
record HttpClientSetup(int port, MirroredOrigin origin) {
    private static final String PYPI = "https://pypi.org";
    private static final String PYPI_FILES = "https://files.pythonhosted.org";

    /** Makes the client bypass its proxy for the mirror, because a remote proxy cannot reach this loopback address. */
    private static final String NO_PROXY = "export no_proxy=\"127.0.0.1,${no_proxy:-${NO_PROXY:-localhost}}\"";

    /** The kind of an origin, guessed from the words in its URL. */
    private enum Kind {
        HUB("huggingface\\w*|hf"),
        PYTHON("pypi|python\\w*|devpi|simple|whl"),
        NPM("npm\\w*|yarnpkg|verdaccio"),
        APT("apt|deb|debian|ubuntu"),
        MAVEN("maven2?");

        private final Pattern words;

        Kind(String words) {
            this.words = Pattern.compile("(?i)\\b(" + words + ")\\b");
        }

        boolean matchesUrlOf(MirroredOrigin origin) {
            return words.matcher(origin.base()).find();
        }
    }

    /**
     * Returns the snippet, or only a comment if the origin seems to be for another kind of client. A shell that runs the snippets
     * of all origins keeps each variable's last value, so the client could otherwise send its token to the wrong origin.
     */
    private List<String> snippetIfApplicable(Kind kind, String variables, List<String> snippet) {
        boolean isForOtherClient =
                !kind.matchesUrlOf(origin) && Stream.of(Kind.values()).anyMatch(other -> other.matchesUrlOf(origin));
        return isForOtherClient
                ? List.of("# " + origin.base() + " seems to be for another client. If not: export " + variables)
                : snippet;
    }

    private String mirrorUrl() {
        return "http://127.0.0.1:" + port;
    }

    List<String> huggingFace() {
        String variables = "HF_ENDPOINT=" + mirrorUrl() + " HF_HUB_DISABLE_XET=1";
        return snippetIfApplicable(
                Kind.HUB,
                variables,
                List.of("# If the hub is " + origin.base() + ":", "export " + variables, NO_PROXY));
    }

    List<String> apt() {
        return List.of(
                "# To use the mirror for the sources of " + origin.base() + ", run as root:",
                "#   echo 'Acquire::http::Proxy::127.0.0.1 \"DIRECT\";' > /etc/apt/apt.conf.d/50banyan-mirror",
                "#   " + replaceInSources(origin.base(), mirrorUrl()),
                "#   grep -Rlw --include='*.list' --include='*.sources' " + mirrorUrl()
                        + " /etc/apt || echo 'no source has this URL; compare http and https, the host and the path' >&2",
                "# To undo that: " + replaceInSources(mirrorUrl(), origin.base()),
                "# A new source has this form:",
                "deb " + mirrorUrl() + " SUITE COMPONENT",
                "# For a login, add to /etc/apt/auth.conf: machine " + mirrorUrl() + " login USER password PASSWORD");
    }

    /** Returns a command that replaces a URL in apt's sources. It matches whole path segments, so /debian does not match /debian-security. */
    private static String replaceInSources(String from, String to) {
        String script = "s#(^|\\s|URIs:)" + from.replaceAll("[.\\[$()*+]", "\\\\$0") + "(/|\\s|$)#\\1"
                + to.replace("&", "\\&") + "\\2#g";
        return "find /etc/apt \\( -name '*.list' -o -name '*.sources' \\) -exec sed -i --follow-symlinks -E '"
                + script.replace("'", "'\\''") + "' {} +";
    }

    List<String> maven() {
        return List.of(
                // XML comments must not contain two hyphens in a row.
                "<!-- In <mirrors> of ~/.m2/settings.xml. Set mirrorOf to the ID of the repository "
                        + origin.base().replace("--", "-%2D") + " -->",
                "<!-- For a login, add a <server> with the ID of this mirror. -->",
                "<mirror>",
                "  <id>banyan-" + port + "</id>",
                "  <mirrorOf>central</mirrorOf>",
                "  <url>" + mirrorUrl() + "</url>",
                "</mirror>");
    }

    List<String> curl() {
        return List.of("# Instead of " + origin.base() + "/PATH:", "curl -fO " + mirrorUrl() + "/PATH");
    }

    List<String> pip() {
        if (origin.base().equals(PYPI_FILES)) {
            return List.of("# " + PYPI_FILES + " needs no set-up: the index links to " + mirrorUrl() + ".");
        }
        String path = origin.base().matches(".*/(\\+?simple|whl(/.+)?)") ? "/" : "/simple/";
        String variables = "PIP_INDEX_URL=" + mirrorUrl() + path;
        List<String> snippet = List.of(
                "# If the index is " + origin.base() + path + ":",
                "export " + variables,
                NO_PROXY,
                (origin.base() + "/").startsWith(PYPI + "/")
                        ? "# Its files are shared only if banyan.mirror.http also has a port for " + PYPI_FILES + "."
                        : "# Files outside " + origin.base()
                                + " are shared only if banyan.mirror.http also has a port for them.");
        return snippetIfApplicable(Kind.PYTHON, variables, snippet);
    }

    List<String> npm() {
        String registry = "npm_config_registry=" + mirrorUrl() + "/";
        String login = "# For a login, add to ~/.npmrc: //127.0.0.1:" + port + "/:_authToken=TOKEN";
        if (origin.base().equals(MirroredOrigin.NPM_REGISTRY)) {
            return List.of("# If the registry is " + origin.base() + ":", "export " + registry, NO_PROXY, login);
        }
        HttpUrl url = HttpUrl.parse(origin.base());
        String variables = registry + " npm_config_omit_lockfile_registry_resolved=true";
        List<String> snippet = List.of(
                "# If the registry is " + origin.base() + " (the second variable keeps the mirror out of lock files):",
                "export " + variables,
                NO_PROXY,
                "# If a lock file has URLs of this registry: export npm_config_replace_registry_host="
                        + (url.path().equals("/") ? url.host() : origin.base()),
                login);
        return snippetIfApplicable(Kind.NPM, variables, snippet);
    }
}
