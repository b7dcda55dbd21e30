package dev.banyan.server.cli.download;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.mirror.config.MirroredOrigin;
import dev.banyan.tree.config.TextFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads the URL and the token of the Hugging Face Hub from the same variables and files as the hub's own client. */
record HubEnvironment(Map<String, String> variables) {
    private static final int TOKEN_BYTES_MAX = 16_384;

    /** Returns the hub's URL. If {@code HF_ENDPOINT} is the node's own mirror, returns the URL of the mirror's origin instead. */
    String endpoint(NodeOptions node) {
        String base = MirroredOrigin.parse(variable("HF_ENDPOINT").orElse("https://huggingface.co"))
                .base();
        HttpUrl url = HttpUrl.parse(base);
        try {
            MirroredOrigin mirrored = List.of("localhost", "127.0.0.1").contains(url.host())
                    ? node.mirror().http().get(url.port())
                    : null;
            return mirrored == null
                    ? base
                    : mirrored.base() + base.substring(url.server().length());
        } catch (ConfigException | CommandFailedException e) {
            return base; // No local node is configured, so the URL is not its mirror.
        }
    }

    /** Adds the token, unless the options have an Authorization header or the environment disables implicit tokens. */
    FetchOptions addToken(FetchOptions options) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.putAll(options.headers());
        if (!variable("HF_HUB_DISABLE_IMPLICIT_TOKEN").orElse("").matches("(?i)1|on|yes|true")) {
            headers.computeIfAbsent(
                    "Authorization",
                    _ -> variable("HF_TOKEN")
                            .or(() -> variable("HUGGING_FACE_HUB_TOKEN"))
                            .or(this::storedToken)
                            .map("Bearer "::concat)
                            .orElse(null));
        }
        return options.withHeaders(headers);
    }

    private Optional<String> storedToken() {
        String home = variable("HOME").orElse(System.getProperty("user.home", ""));
        String file = variable("HF_TOKEN_PATH")
                .orElse(variable("HF_HOME").orElse(variable("XDG_CACHE_HOME").orElse("~/.cache") + "/huggingface")
                        + "/token");
        try {
            Path path = Path.of(file.startsWith("~/") ? home + file.substring(1) : file);
            String text = TextFile.read(path, TOKEN_BYTES_MAX).strip();
            if (!text.matches("\\p{Graph}*")) {
                throw new IOException("the token contains a space or a character outside ASCII");
            }
            return Optional.of(text).filter(token -> !token.isEmpty());
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new CommandFailedException(
                    "cannot read the hub's token in " + file + " (" + SecretFiles.reason(e) + "); set HF_TOKEN instead",
                    e);
        }
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(variables.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }
}
