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
 * Reloads a running node's certificates when their files change, and warns before they expire. If the new files are
 * invalid, the node keeps its certificates. Blocks on file I/O and a TLS self-test. Thread-safe.
 */
public final class CertificateWatch {
    /** The interval at which {@link #poll} should be called. */
    public static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(CertificateWatch.class);
    private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

    private final NodeTls tls;
    private final String nodeName;
    private final InstantSource clock;
    private Section security;
    private SecuritySettings.Files files;
    /** The files' modification times, sizes and inodes when they were last read. */
    private FileStamps stampsAtLastRead;
    /** The same attributes at the last {@link #poll}. */
    private FileStamps stampsAtLastPoll;

    private @Nullable Instant lastWarnedAt;
    private volatile Optional<String> loadError = Optional.empty();

    /**
     * @param security the section {@code banyan.security} from which {@code tls} was created; must have credentials
     * @param nodeName the name that the certificate must contain
     */
    public CertificateWatch(NodeTls tls, Section security, String nodeName, InstantSource clock) {
        this.tls = tls;
        this.nodeName = nodeName;
        this.clock = clock;
        this.security = security;
        this.files = SecuritySettings.from(security).credentials().orElseThrow();
        this.stampsAtLastRead = tls.stamps();
        this.stampsAtLastPoll = stampsAtLastRead;
    }

    /** Polls the files. Reloads changed files only after they are unchanged for one poll, because they may be copied one by one. */
    public synchronized void poll() {
        FileStamps currentStamps = FileStamps.of(files);
        if (!currentStamps.equals(stampsAtLastRead) && currentStamps.equals(stampsAtLastPoll)) {
            try {
                load(security);
            } catch (ConfigException e) {
                LOG.error(
                        "node {} continues to use its previous certificate, valid until {}: the changed"
                                + " files are invalid: {}",
                        nodeName,
                        tls.expiry().at(),
                        e.getMessage());
            }
        }
        stampsAtLastPoll = currentStamps;
        warnOfExpiry();
    }

    /**
     * Loads the credentials now.
     *
     * @param settings must have credentials; may name other files than before
     * @throws ConfigException if the files are invalid; the node then keeps its previous credentials
     */
    public synchronized void load(Section settings) {
        SecuritySettings parsed = SecuritySettings.from(settings);
        SecuritySettings.Files newFiles = parsed.credentials().orElseThrow();
        FileStamps stamps = FileStamps.of(newFiles);
        try {
            tls.replace(VerifiedTls.of(settings, parsed, newFiles, nodeName));
        } catch (ConfigException e) {
            if (newFiles.equals(files)) {
                stampsAtLastRead = stamps; // so that each fault is logged once
                loadError = Optional.of(String.valueOf(e.getMessage()));
            }
            throw e;
        }
        security = settings;
        files = newFiles;
        stampsAtLastRead = tls.stamps();
        loadError = Optional.empty();
        lastWarnedAt = null;
        LOG.info(
                "node {} loaded its certificates, valid until {}; new connections use them",
                nodeName,
                tls.expiry().at());
        warnOfExpiry();
    }

    /** Reads the same files again at once, as {@link #load} does. */
    public synchronized void reload() {
        load(security);
    }

    /** The files in use. */
    public synchronized SecuritySettings.Files files() {
        return files;
    }

    /** Logs that the credentials are due for renewal or have expired, at most once a day. */
    private void warnOfExpiry() {
        Instant now = clock.instant();
        Expiry expiry = tls.expiry();
        if (!expiry.needsRenewal(now) || (lastWarnedAt != null && now.isBefore(lastWarnedAt.plus(WARNING_INTERVAL)))) {
            return;
        }
        lastWarnedAt = now;
        if (expiry.at().isAfter(now)) {
            LOG.warn(
                    "node {}: the certificate of {} expires in {} days, at {}; renew it",
                    nodeName,
                    expiry.subject(),
                    expiry.daysLeft(now),
                    expiry.at());
        } else {
            LOG.error(
                    "node {}: the certificate of {} expired at {}, so other nodes reject new connections"
                            + " with this node; renew it",
                    nodeName,
                    expiry.subject(),
                    expiry.at());
        }
    }

    /** The expiry of the certificates in use. */
    public Expiry expiry() {
        return tls.expiry();
    }

    /** The error from the last attempt to reload {@link #files()}; empty if that succeeded. */
    public Optional<String> loadError() {
        return loadError;
    }
}
