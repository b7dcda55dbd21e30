package dev.banyan.bench.live.fanout;

import dev.banyan.bench.live.BenchException;
import dev.banyan.server.identity.ca.CaDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** As {@link BanyanPeer}, with certificates. The subscribers restrict the publishers of another topic. */
public class TlsBanyanPeer extends BanyanPeer {
    private static final Duration LIFETIME = Duration.ofDays(90);

    /** Instantiated by name. */
    public TlsBanyanPeer() {}

    /** Creates a CA, and a certificate in each of the members' directories. */
    static void issueCertificates(Path authority, List<Path> directories) {
        CaDirectory ca = new CaDirectory(authority);
        Instant now = Instant.now();
        try {
            ca.create("banyan", LIFETIME, now);
            for (int i = 0; i < directories.size(); i++) {
                ca.issue(new CaDirectory.Request(nameOf(i), LIFETIME, directories.get(i), List.of(), false), now);
            }
        } catch (IOException e) {
            throw new BenchException("cannot create the certificates of the nodes: " + e.getMessage(), e);
        }
    }

    /** The topics that only the publisher may use. */
    String restricted() {
        return "other";
    }

    @Override
    Map<String, Object> settings(Seat own) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "banyan.security.certificate", own.directory() + "/certificate.pem",
                "banyan.security.key", own.directory() + "/key.pem",
                "banyan.security.trusted", own.directory() + "/trusted.pem"));
        if (!own.publishes()) {
            settings.put("banyan.topic.from", Map.of(restricted(), List.of(nameOf(0))));
        }
        return settings;
    }
}
