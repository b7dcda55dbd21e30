package dev.banyan.overlay.files.signing;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.base.digest.Checksum;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.engine.bulk.AuthenticityCheck;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.PeerTrust;
import dev.banyan.overlay.net.security.SecretFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects replays of signed transfers by remembering the latest transfer of each source and name. An entry is needed only while its
 * signature would be accepted. Beyond {@link #NAMES_MAX} names, old entries are merged into one for each source. Thread-safe; blocking.
 */
final class ReplayGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ReplayGuard.class);
    private static final String FORMAT = "banyan-signed 1";
    private static final Pattern LATER_FORMAT = Pattern.compile("banyan-signed (?!1$)[1-9][0-9]*");
    private static final String REPLAY_RISK = "a replay of an earlier transfer may be accepted";
    private static final int NAME_LOCKS = 64;
    private static final int SOURCES_MAX = 100_000;
    private static final Duration SWEEP_INTERVAL = Duration.ofDays(1);

    /** The number of names that a node without a state directory remembers, and above which another merges old ones. */
    static final int NAMES_MAX = 10_000;

    /** The age from which the positions of a name may be merged. A transfer that takes longer may then be rejected. */
    private static final Duration MERGE_AGE = Duration.ofDays(1);

    /** The key of the merged positions: for each source, the latest of all names that no longer have a file. */
    private static final String MERGED = "merged";

    /**
     * The position of one transfer in the order of its source's transfers of a name.
     *
     * @param done whether the transfer has taken effect
     * @param until the time by which its signature and those of all earlier transfers will have expired
     * @param keyId the ID of the signer's public key
     * @param certified when the validity of the signer's certificate starts
     */
    private record Position(
            TransferId id, long sentMillis, boolean done, Instant until, String keyId, Instant certified) {
        /** Throws {@link IllegalArgumentException} if the line is damaged. */
        static Position parse(String line) {
            try {
                byte[] verified = Checksum.verifyAndStrip(line.getBytes(StandardCharsets.UTF_8));
                String[] fields = new String(verified, StandardCharsets.UTF_8).split(" ", -1);
                return new Position(
                        TransferId.parse(fields[0]),
                        Long.parseLong(fields[1]),
                        fields[2].equals("done"),
                        Instant.parse(fields[3]),
                        fields[4],
                        Instant.parse(fields[5]));
            } catch (Checksum.MismatchException | IndexOutOfBoundsException | DateTimeException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
        }

        /** Formats the position as a line of the file. The checksum is the last field, which earlier Banyan releases ignore. */
        String line() {
            String fields =
                    id + " " + sentMillis + (done ? " done " : " started ") + until + " " + keyId + " " + certified;
            return new String(Checksum.append(fields.getBytes(StandardCharsets.UTF_8), ' '), StandardCharsets.UTF_8);
        }

        /** Whether this position rejects all that the other rejects once both are merged, and for at least as long. */
        boolean covers(Position other) {
            return id.source().equalsIgnoreCase(other.id.source())
                    && keyId.equals(other.keyId)
                    && id.incarnation() >= other.id.incarnation()
                    && sentMillis >= other.sentMillis
                    && !until.isBefore(other.until);
        }

        Position finished() {
            return new Position(id, sentMillis, true, until, keyId, certified);
        }

        /**
         * Compares incarnations, then send times if both are known, or else transfer numbers. The numbers can be out of
         * order, because a directory's transfer is numbered only after its scan.
         */
        boolean isBefore(Position other) {
            if (id.incarnation() != other.id.incarnation()) {
                return id.incarnation() < other.id.incarnation();
            }
            return (sentMillis != 0 && other.sentMillis != 0)
                    ? sentMillis < other.sentMillis
                    : id.number() < other.id.number();
        }
    }

    /**
     * A transfer with a valid signature.
     *
     * @param until when the signature ceases to be accepted
     */
    record Verified(TransferStatement statement, X509Certificate signer, Instant until) {}

    private final Optional<Path> directory;
    private final InstantSource clock;
    private final List<Object> locks =
            Stream.generate(Object::new).limit(NAME_LOCKS).toList();

    /** Least recently written first; guarded by itself. */
    private final Map<String, List<Position>> inMemory = new BoundedMap<>(NAMES_MAX);

    private final AtomicReference<Instant> lastSweep;

    /** @param directory empty to remember only until the node stops */
    ReplayGuard(Optional<Path> directory, InstantSource clock) {
        this.directory = directory;
        this.clock = clock;
        this.lastSweep = new AtomicReference<>(Instant.EPOCH);
    }

    /**
     * Runs the step, or throws if the transfer is a replay. The position is durable before the step starts.
     *
     * @param isHarmlessRepeat whether the step changes nothing if this same transfer has already taken effect
     */
    void runUnlessReplay(
            Verified transfer, PeerTrust trust, boolean isHarmlessRepeat, AuthenticityCheck.CommitAction step)
            throws StoreException {
        TransferStatement signed = transfer.statement();
        sweepIfDue(trust);
        String key = Sha256.hex(
                new FieldWriter().text(signed.group()).text(signed.name()).toBytes());
        synchronized (lockOf(key)) {
            List<Position> positions = readValid(key, trust);
            Optional<Position> known = positions.stream()
                    .filter(one ->
                            one.id().source().equalsIgnoreCase(signed.id().source()))
                    .findFirst();
            Position next = new Position(
                    signed.id(),
                    signed.sentMillis(),
                    false,
                    known.map(Position::until)
                            .filter(transfer.until()::isBefore)
                            .orElse(transfer.until()),
                    Certificates.keyId(transfer.signer().getPublicKey()),
                    transfer.signer().getNotBefore().toInstant());
            if (known.isPresent()) {
                Position last = known.get();
                boolean isSame = last.id().equals(next.id());
                if (isSame && last.done() && isHarmlessRepeat) {
                    step.run();
                    return;
                }
                boolean wasInterrupted = !last.done() && positions.indexOf(last) == positions.size() - 1;
                if (isSame ? !wasInterrupted : next.isBefore(last)) {
                    throw StoreException.nameRefused("rejected as a replay: this node has already received "
                            + signed.name() + " in transfer " + last.id() + "; send it again if this is intended");
                }
                positions.remove(last);
            } else if (readValid(MERGED, trust).stream()
                    .anyMatch(one ->
                            one.id().source().equalsIgnoreCase(signed.id().source())
                                    && (one.sentMillis() >= signed.sentMillis()
                                            || one.id().incarnation()
                                                    > signed.id().incarnation()))) {
                throw StoreException.nameRefused("rejected as a possible replay: transfer " + signed.id()
                        + " started over a day ago; send it again if this is intended");
            }
            positions.add(next);
            write(key, positions, true);
            step.run();
            positions.set(positions.size() - 1, next.finished());
            write(key, positions, false);
        }
    }

    /**
     * Omits expired and revoked positions. A stolen key may have signed a position so far ahead that it would block all
     * later transfers of the source.
     */
    private List<Position> readValid(String key, PeerTrust trust) throws StoreException {
        List<Position> positions = new ArrayList<>(read(key));
        positions.removeIf(one -> one.until().isBefore(clock.instant())
                || trust.revocationsOf(one.id().source()).stream()
                        .anyMatch(revocation -> revocation.covers(one.keyId(), one.certified())));
        return positions;
    }

    private Object lockOf(String key) {
        return locks.get(Math.floorMod(key.hashCode(), NAME_LOCKS));
    }

    /**
     * A name's positions, in the order in which their steps started. Damaged lines are skipped, because failing on them
     * would block the name forever.
     */
    private List<Position> read(String key) throws StoreException {
        if (directory.isEmpty()) {
            synchronized (inMemory) {
                return inMemory.getOrDefault(key, List.of());
            }
        }
        Path file = directory.get().resolve(key);
        List<String> lines;
        try {
            lines = new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            if (!lines.isEmpty() && LATER_FORMAT.matcher(lines.get(0)).matches()) {
                throw new IOException("it has the later format '" + lines.get(0) + "'");
            }
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            throw new StoreException(
                    StoreException.Kind.IO,
                    "cannot check for a replay, because " + file + " is unreadable (" + e.getMessage() + "); delete it",
                    e);
        }
        if (lines.indexOf(FORMAT) != 0) {
            LOG.warn("{} is damaged: it does not start with '{}'; {}", file, FORMAT, REPLAY_RISK);
        }
        List<Position> positions = new ArrayList<>();
        for (String line : lines.stream().skip(1).limit(SOURCES_MAX).toList()) {
            try {
                positions.add(Position.parse(line));
            } catch (IllegalArgumentException e) {
                LOG.warn("ignoring a damaged line of {}: {}; {}", file, e.getMessage(), REPLAY_RISK);
            }
        }
        return List.copyOf(positions);
    }

    /** @param required whether a failure must stop the transfer */
    private void write(String key, List<Position> positions, boolean required) throws StoreException {
        if (directory.isEmpty()) {
            synchronized (inMemory) {
                inMemory.remove(key);
                inMemory.put(key, List.copyOf(positions));
            }
            return;
        }
        String text =
                positions.stream().map(one -> one.line() + "\n").collect(Collectors.joining("", FORMAT + "\n", ""));
        try {
            SecretFiles.write(SecretFiles.Content.worldReadable(directory.get().resolve(key), text));
        } catch (IOException e) {
            if (required) {
                throw new StoreException(
                        StoreException.Kind.IO, "cannot record the order of the transfer: " + e.getMessage(), e);
            }
            LOG.warn("cannot record that a transfer has taken effect: {}", e.getMessage());
        }
    }

    private void sweepIfDue(PeerTrust trust) {
        Instant now = clock.instant();
        Instant last = lastSweep.get();
        if (directory.filter(Files::isDirectory).isEmpty()
                || now.isBefore(last.plus(SWEEP_INTERVAL))
                || !lastSweep.compareAndSet(last, now)) {
            return;
        }
        Callbacks.POOL.execute(() -> {
            try (Stream<Path> files = Files.list(directory.get())) {
                List<String> keys = files.map(file -> String.valueOf(file.getFileName()))
                        .filter(key -> !key.equals(MERGED) && !key.endsWith(AtomicFile.TEMPORARY_SUFFIX))
                        .toList();
                long mergeBeforeMillis =
                        keys.size() > NAMES_MAX ? now.minus(MERGE_AGE).toEpochMilli() : 0;
                for (String key : keys) {
                    synchronized (lockOf(key)) {
                        List<Position> positions = readValid(key, trust);
                        if (positions.stream().allMatch(position -> position.sentMillis() < mergeBeforeMillis)) {
                            merge(positions, trust);
                            Files.delete(directory.get().resolve(key));
                        }
                    }
                }
            } catch (IOException | UncheckedIOException e) {
                LOG.warn("cannot delete old entries in {}: {}", directory.get(), e.toString());
            }
        });
    }

    /** Adds positions durably to the merged ones, unless these cover them. */
    private synchronized void merge(List<Position> positions, PeerTrust trust) throws StoreException {
        for (Position position : positions) {
            List<Position> merged = readValid(MERGED, trust);
            if (merged.stream().noneMatch(other -> other.covers(position))) {
                merged.removeIf(position::covers);
                merged.add(position);
                write(MERGED, merged, true);
            }
        }
    }
}
