package dev.banyan.overlay.net.security;

import com.typesafe.config.ConfigException;
import dev.banyan.tree.config.Section;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a running node use its certificates anew when their files change, and says when they expire. What cannot be used leaves the node with
 * those it has. Reads files and shakes hands with itself, so it belongs on a thread that may take its time; safe for use by several.
 */
public final class CertificateWatch {
    /** How often to {@link #look}. */
    public static final Duration LOOK_EVERY = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(CertificateWatch.class);
    private static final Duration WARN_EVERY = Duration.ofDays(1);

    private final NodeTls tls;
    private final String node;
    private final InstantSource clock;
    private Section security;
    private SecuritySettings.Files files;
    /** Of the files as they were when they were last read. */
    private FileStamps read;
    /** Of the files at the last look. */
    private FileStamps seen;

    private @Nullable Instant warned;
    private volatile Optional<String> obstacle = Optional.empty();

    /**
     * @param tls of these settings
     * @param security the section {@code banyan.security}; has credentials
     * @param node whom the certificates must name
     */
    public CertificateWatch(NodeTls tls, Section security, String node, InstantSource clock) {
        this.tls = tls;
        this.node = node;
        this.clock = clock;
        this.security = security;
        this.files = SecuritySettings.from(security).credentials().orElseThrow();
        this.read = tls.marks();
        this.seen = read;
    }

    /** Uses files that have changed once they rest from one look to the next: people copy one after the other. */
    public synchronized void look() {
        FileStamps now = FileStamps.of(files);
        if (!now.equals(read) && now.equals(seen)) {
            try {
                use(security);
            } catch (ConfigException e) {
                LOG.error(
                        "node {} continues to use its previous certificate, valid until {}: the changed"
                                + " files are invalid: {}",
                        node,
                        tls.expiry().at(),
                        e.getMessage());
            }
        }
        seen = now;
        warn();
    }

    /**
     * Reads the files at once.
     *
     * @param settings may name other files than before; has credentials
     * @throws ConfigException if they cannot be used; then nothing changes
     */
    public synchronized void use(Section settings) {
        SecuritySettings parsed = SecuritySettings.from(settings);
        SecuritySettings.Files named = parsed.credentials().orElseThrow();
        FileStamps marks = FileStamps.of(named);
        try {
            tls.replace(VerifiedTls.of(settings, parsed, named, node));
        } catch (ConfigException e) {
            if (named.equals(files)) {
                read = marks; // so that one fault is told once
                obstacle = Optional.of(String.valueOf(e.getMessage()));
            }
            throw e;
        }
        security = settings;
        files = named;
        read = tls.marks();
        obstacle = Optional.empty();
        warned = null;
        LOG.info(
                "node {} loaded its certificates, valid until {}; new connections use them",
                node,
                tls.expiry().at());
        warn();
    }

    /** Reads the same files again at once, as {@link #use} does. */
    public synchronized void reload() {
        use(security);
    }

    /** The files in use. */
    public synchronized SecuritySettings.Files files() {
        return files;
    }

    /** Once a day. */
    private void warn() {
        Instant now = clock.instant();
        Expiry expiry = tls.expiry();
        if (!expiry.isNear(now) || (warned != null && now.isBefore(warned.plus(WARN_EVERY)))) {
            return;
        }
        warned = now;
        if (expiry.at().isAfter(now)) {
            LOG.warn(
                    "node {}: the certificate of {} expires in {} days, at {}; renew it",
                    node,
                    expiry.subject(),
                    expiry.daysLeft(now),
                    expiry.at());
        } else {
            LOG.error(
                    "node {}: the certificate of {} expired at {}, so other nodes reject new connections"
                            + " with this node; renew it",
                    node,
                    expiry.subject(),
                    expiry.at());
        }
    }

    /** Until when the certificates in use are valid. */
    public Expiry expiry() {
        return tls.expiry();
    }

    /** Why the files as they are now are not in use, in words. */
    public Optional<String> obstacle() {
        return obstacle;
    }
}
