package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import dev.banyan.tree.protocol.WireBytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The values that the members of one group share, at one member. A change goes over all tree links but the one that it came by. Two members whose
 * link opens compare what they have, and tell each other the difference.
 *
 * <p>A pure state machine: one thread, time and input in, calls of {@link StateActions} out. Time is monotonic and never decreases.
 */
public final class StateCore {
    /** The table in which members register. It has its own memory budget, so that applications cannot displace members. */
    public static final String MEMBER_TABLE = "banyan.members";

    /** Enough for the 200,000 members of a full roster. */
    private static final long MEMBER_TABLE_BYTES_MAX = 32L << 20;
    /** A neighbour gets news at most so often, each value once. The first after a rest goes at once. */
    static final long NEWS_EVERY_NANOS = 50_000_000L;

    /** The same on a starved node. When members join by the hundred, each join would otherwise cost every member a message. */
    private static final long STARVED_NEWS_EVERY_NANOS = 1_000_000_000L;
    /** A comparison waits this many news intervals, so that it covers many presences and does not overtake their news. */
    private static final int COMPARE_AFTER_INTERVALS = 10;
    /** That part of the longest message is what is filled, since {@link #KEY_BYTES} is an estimate. A single longer value goes alone. */
    private static final int MESSAGE_PARTS = 2;
    /** About what a key and a version, or a presence, take in a message besides names. */
    static final int KEY_BYTES = 48;
    /** Messages of news that may be on their way to a neighbour that still lacks others: the link has more to carry. */
    private static final int UNTAKEN_MAX = 4;
    /** Where the grace time has nearly run out at the root, it has elsewhere. */
    private static final long NEARLY_OVER_MILLIS = 5_000;

    /** How long an owner waits for the root to retract a wrong announcement of its departure. */
    private static final long REFUTE_AFTER_NANOS = 10_000_000_000L;

    private final String self;
    private final long rootDigest;
    private final StateSettings settings;
    private final StateActions actions;
    private final int messageBytes;
    private final Entries entries = new Entries();
    private final Presences presences = new Presences();
    private final RootWatch watch = new RootWatch();
    private final TreeMap<Integer, Neighbour> neighbours = new TreeMap<>();
    private final QueryRouter questions;
    private final Reader reader = new Reader();
    private final Removals removals = new Removals();
    private final DiscardedEntries discarded = new DiscardedEntries();
    private final Floors floors = new Floors();
    /** Null on a node without certificates. */
    private final @Nullable SignedEntries signed;

    private final MemberTableListener memberTable;
    private final Budget valueBudget;
    private final Budget memberBudget = new Budget(MEMBER_TABLE_BYTES_MAX, entries::memberTableBytes);
    /** Of the values that this node writes: beyond that of any former life that others know of. */
    private long life;
    /** Of the last value that this node has written, in whichever table. */
    private long number;

    /** When to compare with all neighbours, because void entries are valid again. A neighbour that kept them sends only those that change. */
    private long compareNanos = TreeProtocol.NEVER;

    private long refuteNanos = TreeProtocol.NEVER;
    /** Whether a verification has failed since this node's trust last changed. */
    private boolean hasRejected;

    private boolean starved;
    private long nowNanos;
    /** Who has sent the message at hand; null if nobody. */
    private @Nullable Neighbour speaker;

    /** A member without neighbours that knows no value. */
    public StateCore(NodeId self, StateSettings settings, StateActions actions, MemberTableListener memberTable) {
        this.self = self.name();
        this.memberTable = memberTable;
        this.valueBudget = new Budget(settings.totalBytesMax(), this::valueBytes);
        this.rootDigest = Digest.mix(self.digest());
        this.settings = settings;
        this.actions = actions;
        this.messageBytes = settings.messageBytesMax() / MESSAGE_PARTS;
        this.questions = new QueryRouter(this.self, messageBytes, actions);
        this.life = self.incarnation();
        Optional<StateSignatures> signatures = actions.signatures();
        this.signed = signatures
                .map(host -> new SignedEntries(self.name(), host, entries, reader))
                .orElse(null);
    }

    /** Sets whether this node is short of CPU time. */
    public void starved(boolean nowStarved) {
        starved = nowStarved;
        watch.starved(nowStarved);
    }

    // ---- the application

    /**
     * Writes this node's value in a table.
     *
     * @param writtenMillis the time for others, since 1970
     * @param value empty to remove it
     * @return why not, if there is no room for it
     */
    public Optional<String> put(long now, String table, long writtenMillis, Optional<Value> value) {
        nowNanos = now;
        Entry before = entries.get(self, table);
        if (value.isEmpty() && (before == null || before.value().isEmpty())) {
            return Optional.empty();
        }
        Entry entry = new Entry(self, table, life, number + 1, writtenMillis, value);
        // This node's own entry in the member table is always accepted.
        if (!entry.isOfMemberTable() && !valueBudget.hasRoomFor(entry, before)) {
            return Optional.of("the group's values use " + valueBytes() + " bytes on this node; the limit is "
                    + settings.totalBytesMax() + " (banyan.state.memory)");
        }
        take(entry, null);
        flush();
        return Optional.empty();
    }

    private Budget budgetOf(Entry entry) {
        return entry.isOfMemberTable() ? memberBudget : valueBudget;
    }

    private long valueBytes() {
        return entries.bytes() - entries.memberTableBytes();
    }

    /**
     * Asks all members, this one included; {@link StateActions#questionAnswered} brings the answers.
     *
     * @param members names of those that are expected to answer: the question ends when they have, or when its time is over
     */
    public void ask(long now, StateMessage.Asked question, Collection<String> members) {
        questions.ask(now, question, members, neighbours.values());
    }

    /**
     * Answers {@link StateActions#questionAsked}.
     *
     * @param answer empty if nobody here answers such questions
     */
    public void answered(long now, long id, Optional<Value> answer) {
        questions.answered(now, id, answer, Optional.empty());
    }

    /** Takes the authentic responses among those of a {@link StateActions#verifyAnswers}. */
    public void answersVerified(long now, long id, List<StateMessage.Answer> answers, boolean waveOver) {
        questions.verified(now, id, answers, waveOver);
    }

    /** This node's responder has failed; the member that asked learns the reason. */
    public void answerFailed(long now, long id, String reason) {
        questions.answered(now, id, Optional.empty(), Optional.of(reason));
    }

    /** Sends pending changes without the usual pause, because the links are about to close. */
    public void flushNow(long now) {
        nowNanos = now;
        for (Neighbour neighbour : neighbours.values()) {
            neighbour.nextNanos = Math.min(neighbour.nextNanos, now);
        }
        flush();
    }

    /** Visits the entries of the member table whose owners are members, in no order. Takes time in proportion to all entries. */
    public void forEachMember(Consumer<Entry> visitor) {
        for (int bucket = 0; bucket < Entries.BUCKETS; bucket++) {
            entries.forEach(bucket, entry -> {
                if (entry.isOfMemberTable() && entry.value().isPresent() && isAlive(entry)) {
                    visitor.accept(entry);
                }
            });
        }
    }

    /** Whether the member table says that this incarnation has left or failed. False if it has no entry. */
    public boolean hasDeparted(NodeId member) {
        Entry entry = entries.get(member.name(), MEMBER_TABLE);
        return entry != null
                && entry.life() >= member.incarnation()
                && (entry.value().isEmpty() || !isAlive(entry));
    }

    /** Whether the member table has an entry of this incarnation or a later one. */
    public boolean hasEntryOf(NodeId member) {
        Entry entry = entries.get(member.name(), MEMBER_TABLE);
        return entry != null && entry.life() >= member.incarnation();
    }

    /** An owner's value in a table, whether or not it is still a member. */
    public Optional<Value> valueOf(String owner, String table) {
        return Optional.ofNullable(entries.get(owner, table)).flatMap(Entry::value);
    }

    /** All entries of an owner. */
    List<Entry> of(String owner) {
        return entries.of(owner);
    }

    /** Whether the owner is a member, as far as is known here. One that has gone may have begun a new life since. */
    private boolean isAlive(Entry entry) {
        Presence presence = presences.get(entry.owner());
        return presence == null || !presence.gone() || entry.life() > presence.life();
    }

    // ---- signatures

    /**
     * Answers {@link StateSignatures#verify}.
     *
     * @param valid for each entry, whether its owner has signed it with a certificate that this node accepts
     */
    public void verified(long now, List<Boolean> valid) {
        nowNanos = now;
        hasRejected |= valid.contains(false);
        Objects.requireNonNull(signed).verified(valid);
        flush();
    }

    /** This node has another certificate, with which it signs its entries again. */
    public void certificateChanged(long now) {
        nowNanos = now;
        writeAnew();
        flush();
    }

    /** The other owners whose signatures this node relies on. Takes time in proportion to all entries. */
    public Set<Author> authors() {
        Set<Author> authors = new LinkedHashSet<>();
        Consumer<Entry> collect = entry ->
                entry.author().filter(author -> !author.owner().equals(self)).ifPresent(authors::add);
        entries.forEach(collect);
        discarded.forEach(collect);
        floors.forEach(collect);
        return authors;
    }

    /**
     * The trusted CAs or the revocations have changed. Entries that this node has rejected may be valid now.
     *
     * @param distrusted those of {@link #authors} that are no longer accepted; their versions must not block a successor
     */
    public void trustChanged(long now, Set<Author> distrusted) {
        nowNanos = now;
        List<Entry> invalid = new ArrayList<>();
        Consumer<Entry> collect =
                entry -> entry.author().filter(distrusted::contains).ifPresent(author -> invalid.add(entry));
        entries.forEach(collect);
        invalid.forEach(this::forget);
        discarded.forEach(collect);
        invalid.forEach(discarded::remove);
        floors.removeIf(entry -> entry.author().filter(distrusted::contains).isPresent());
        if (hasRejected || !invalid.isEmpty()) {
            hasRejected = false;
            compareSoon();
        }
    }

    private void compareSoon() {
        compareNanos = Math.min(compareNanos, nowNanos + COMPARE_AFTER_INTERVALS * newsIntervalNanos());
    }

    /** Announcements are not signed, and the root may be the one that lies. Entries of a higher life are valid whatever it has announced. */
    private void refuteDeparture() {
        refuteNanos = TreeProtocol.NEVER;
        Presence presence = presences.get(self);
        if (presence != null && !entries.of(self).stream().allMatch(this::isAlive)) {
            life = Math.max(life, presence.life() + 1);
            writeAnew();
        }
    }

    // ---- the tree

    /** A tree link is open. */
    public void linkOpened(long now, int link, boolean isParent) {
        nowNanos = now;
        Neighbour neighbour = new Neighbour(link, isParent, now);
        neighbours.put(link, neighbour);
        compare(neighbour);
    }

    private void compare(Neighbour neighbour) {
        neighbour.toldBuckets = false;
        long whole = whole();
        if (whole != 0) {
            actions.send(neighbour.link, new StateMessage.Whole(whole));
        }
    }

    /** A tree link is no more. */
    public void linkClosed(long now, int link) {
        Neighbour closed = neighbours.remove(link);
        if (signed != null && closed != null) {
            signed.linkClosed(closed);
        }
        questions.linkClosed(now, link);
    }

    /**
     * This node is the root of the tree from now on, or no longer.
     *
     * @param members all whom the root knows, itself included
     */
    public void rootChanged(long now, boolean isRoot, List<NodeId> members) {
        nowNanos = now;
        if (!isRoot) {
            watch.end();
            return;
        }
        watch.begin(members, now);
        for (int bucket = 0; bucket < Entries.BUCKETS; bucket++) {
            entries.forEach(bucket, this::lookAfter);
        }
        members.forEach(member -> welcome(member.name()));
        flush();
    }

    /** At the root: members have joined. */
    public void joined(long now, List<NodeId> members) {
        nowNanos = now;
        members.forEach(member -> watch.came(member, now));
        members.forEach(member -> welcome(member.name()));
        flush();
    }

    /** At the root: a member has gone, or is on its way to another place. */
    public void went(long now, NodeId member) {
        nowNanos = now;
        watch.went(member);
        entries.of(member.name()).forEach(this::lookAfter);
    }

    /** A message came over a tree link. */
    public void received(long now, int link, StateMessage message) {
        nowNanos = now;
        speaker = neighbours.get(link);
        if (speaker != null) {
            message.accept(reader);
            speaker = null;
            flush();
        }
    }

    /** When the core wants a {@link #tick} at the latest, or {@link TreeProtocol#NEVER}. */
    public long nextWakeNanos() {
        long next = Math.min(presences.nextWakeNanos(), watch.nextWakeNanos());
        next = Math.min(next, Math.min(refuteNanos, removals.nextWakeNanos()));
        next = Math.min(next, Math.min(valueBudget.nextWakeNanos(), memberBudget.nextWakeNanos()));
        next = Math.min(next, Math.min(compareNanos, questions.nextWakeNanos()));
        for (Neighbour neighbour : neighbours.values()) {
            if (!neighbour.due.isEmpty() && neighbour.untaken < UNTAKEN_MAX) {
                next = Math.min(next, neighbour.nextNanos);
            }
        }
        return next;
    }

    /** The moment of {@link #nextWakeNanos} has come, or an earlier one. */
    @SuppressWarnings("ReferenceEquality") // an equal but newer object must not match
    public void tick(long now) {
        nowNanos = now;
        for (Presence over = presences.takeOver(now); over != null; over = presences.takeOver(now)) {
            toggle(over);
            forgetVoid(over);
        }
        for (Entry removed = removals.takeOver(now); removed != null; removed = removals.takeOver(now)) {
            if (entries.get(removed.owner(), removed.table()) == removed) {
                expire(removed);
            }
        }
        if (now >= refuteNanos) {
            refuteDeparture();
        }
        if (valueBudget.takeRoomAgain(now) || memberBudget.takeRoomAgain(now) || now >= compareNanos) {
            compareNanos = TreeProtocol.NEVER;
            neighbours.values().forEach(this::compare);
        }
        trimDiscarded();
        watch.takeGone(now).forEach(this::missed);
        questions.tick(now, neighbours.values());
        flush();
    }

    private void expire(Entry removal) {
        entries.remove(removal);
        if (signed != null && removal.owner().equals(self)) {
            signed.expired(removal);
        } else if (signed != null) {
            floors.add(removal);
        }
    }

    // ---- what the root says of owners

    private void declare(String owner, boolean gone, long graceMillis, long upToLife, boolean isVoid) {
        Presence presence = new Presence(owner, presences.nextStamp(), rootDigest, gone, graceMillis, upToLife, isVoid);
        take(signed == null ? presence : presence.canonical(presence.stamp()), null);
    }

    private void lookAfter(Entry entry) {
        if (isAlive(entry)) {
            watch.look(entry.owner(), nowNanos);
        }
    }

    private void missed(String owner) {
        long newest = entries.of(owner).stream().mapToLong(Entry::life).max().orElse(0);
        long graceMillis = settings.grace().toMillis();
        declare(owner, true, graceMillis, newest, false);
    }

    /** An owner that was said to have gone is a member. Where its entries may be forgotten already, it is to write them anew. */
    private void welcome(String member) {
        Presence gone = presences.toTell(member, nowNanos);
        if (gone != null && gone.gone() && watch.isMember(member)) {
            boolean isVoid = gone.isVoid() || gone.graceMillis() < NEARLY_OVER_MILLIS;
            declare(member, false, 0, gone.life(), isVoid);
        }
    }

    // ---- what is taken

    /** @param from who has told it; null if it is said here */
    private void take(Presence presence, @Nullable Neighbour from) {
        Presence before = presences.get(presence.owner());
        if (before != null && !before.isForgotten()) {
            toggle(before);
        }
        if (before != null && presence.revives(before)) {
            compareSoon();
        }
        presences.put(presence, nowNanos);
        if (!presence.isForgotten()) {
            toggle(presence);
        }
        announce(Key.presence(presence.owner()), from);
        forgetVoid(presence);
        List<Entry> left = entries.of(presence.owner());
        left.forEach(entry -> changed(entry, isAlive(entry)));
        if (presence.owner().equals(self)
                && presence.isVoid()
                && (presence.life() >= life || left.stream().anyMatch(presence::voids))) {
            life = Math.max(life, presence.life() + 1);
            writeAnew();
        }
        if (signed != null && presence.gone() && presence.owner().equals(self)) {
            refuteNanos = Math.min(refuteNanos, nowNanos + REFUTE_AFTER_NANOS);
        }
        if (presence.gone()) {
            welcome(presence.owner());
        }
        // The root of a part of the group that was cut off may have said that it is here, or has a new life.
        left.forEach(this::lookAfter);
    }

    private void toggle(Presence presence) {
        entries.toggle(Entries.bucketOf(presence.owner()), presence.digest());
    }

    private void forgetVoid(Presence presence) {
        if (!presence.isVoid() || presence.owner().equals(self)) {
            return;
        }
        for (Entry entry : entries.of(presence.owner())) {
            if (presence.voids(entry)) {
                forget(entry);
            }
        }
    }

    private void changed(Entry entry, boolean alive) {
        actions.valueChanged(entry, alive);
        if (entry.isOfMemberTable()) {
            memberTable.changed(entry, alive);
        }
    }

    private void forget(Entry entry) {
        entries.remove(entry);
        if (signed != null) {
            floors.add(entry);
        }
        actions.valueForgotten(entry);
        if (entry.isOfMemberTable()) {
            memberTable.forgotten(entry);
        } else {
            discarded.add(entry, nowNanos);
        }
    }

    /** Discarded entries use only the memory that the visible values leave free. */
    private void trimDiscarded() {
        discarded.trim(nowNanos, valueBudget.freeBytes());
    }

    private void writeAnew() {
        for (Entry entry : entries.of(self)) {
            take(new Entry(self, entry.table(), life, number + 1, entry.writtenMillis(), entry.value()), null);
        }
    }

    /** @param from who has told it; null if it is written here */
    private void take(Entry entry, @Nullable Neighbour from) {
        entries.put(entry);
        discarded.remove(entry);
        floors.remove(entry);
        trimDiscarded();
        if (entry.owner().equals(self)) {
            number = Math.max(number, entry.number());
            if (signed != null) {
                signed.written(entry);
            }
        }
        if (entry.value().isEmpty()) {
            removals.add(entry, nowNanos);
        }
        announce(entry.key(), from);
        boolean alive = isAlive(entry);
        changed(entry, alive);
        if (alive) {
            watch.look(entry.owner(), nowNanos);
        }
    }

    /** Others know an entry of a former life of this node. What this life has not written is removed. */
    private void takeOwn(Entry former) {
        Entry own = entries.get(self, former.table());
        if (own != null && !former.isNewerThan(own)) {
            return;
        }
        if (former.isOfMemberTable()) {
            memberTable.overwritten(former);
        }
        life = Math.max(life, former.life() + 1);
        number = Math.max(number, former.number());
        if (own != null || former.value().isPresent()) {
            Optional<Value> value = own == null ? Optional.empty() : own.value();
            long written = own == null ? former.writtenMillis() : own.writtenMillis();
            take(new Entry(self, former.table(), life, number + 1, written, value), null);
        }
    }

    // ---- news for neighbours

    private void announce(Key key, @Nullable Neighbour from) {
        for (Neighbour neighbour : neighbours.values()) {
            if (neighbour != from) {
                neighbour.due.add(key);
            }
        }
    }

    private void flush() {
        for (Neighbour neighbour : neighbours.values()) {
            while (!neighbour.due.isEmpty() && neighbour.nextNanos <= nowNanos && neighbour.untaken < UNTAKEN_MAX) {
                sendNews(neighbour);
            }
        }
    }

    private long newsIntervalNanos() {
        return starved ? STARVED_NEWS_EVERY_NANOS : NEWS_EVERY_NANOS;
    }

    private void sendNews(Neighbour neighbour) {
        List<Presence> toldPresences = new ArrayList<>();
        List<Entry> toldEntries = new ArrayList<>();
        int bytes = 0;
        while (!neighbour.due.isEmpty() && bytes < messageBytes) {
            Key key = neighbour.due.iterator().next();
            Entry entry = key.isPresence() ? null : entries.get(key.owner(), key.table());
            Presence presence = key.isPresence() ? presences.toTell(key.owner(), nowNanos) : null;
            if (entry != null && signed != null) {
                entry = signed.toSend(entry);
            }
            if (entry != null
                    && bytes > 0
                    && bytes + entry.bytes() + entry.seal().map(Seal::bytes).orElse(0) > messageBytes) {
                break;
            }
            neighbour.due.remove(key);
            if (entry != null) {
                Entry sent = neighbour.abbreviate(entry);
                toldEntries.add(sent);
                bytes += sent.bytes() + sent.seal().map(Seal::bytes).orElse(0);
            } else if (presence != null) {
                toldPresences.add(presence);
                bytes += KEY_BYTES + WireBytes.of(presence.owner());
            }
        }
        boolean more = !neighbour.due.isEmpty();
        if (more) {
            neighbour.untaken++;
        } else {
            neighbour.nextNanos = nowNanos + newsIntervalNanos();
            // A hash table never shrinks, and this one may have held every key.
            neighbour.due = new LinkedHashSet<>();
        }
        if (more || !toldPresences.isEmpty() || !toldEntries.isEmpty()) {
            actions.send(neighbour.link, new StateMessage.Changes(toldPresences, toldEntries, more));
        }
    }

    // ---- comparing

    private long whole() {
        long whole = 0;
        for (int bucket = 0; bucket < Entries.BUCKETS; bucket++) {
            long digest = entries.digest(bucket);
            whole += digest == 0 ? 0 : Digest.mix(digest + bucket);
        }
        return whole;
    }

    private void tellBuckets(Neighbour neighbour) {
        if (!neighbour.toldBuckets) {
            neighbour.toldBuckets = true;
            List<Long> digests = new ArrayList<>(Entries.BUCKETS);
            for (int bucket = 0; bucket < Entries.BUCKETS; bucket++) {
                digests.add(entries.digest(bucket));
                neighbour.toldFull.set(bucket, entries.digest(bucket) != 0);
            }
            actions.send(neighbour.link, new StateMessage.Buckets(digests));
        }
    }

    private static int bytesOf(Collection<Key> keys) {
        return keys.stream()
                .mapToInt(key -> KEY_BYTES + WireBytes.of(key.owner()) + WireBytes.of(key.table()))
                .sum();
    }

    private SortedMap<Key, StateMessage.Version> versions(int bucket) {
        TreeMap<Key, StateMessage.Version> held = new TreeMap<>();
        entries.forEach(
                bucket,
                entry -> held.put(entry.key(), new StateMessage.Version(entry.key(), entry.life(), entry.number())));
        presences.forEachCompared(bucket, presence -> {
            Key key = Key.presence(presence.owner());
            held.put(key, new StateMessage.Version(key, presence.stamp(), presence.root()));
        });
        return held;
    }

    /** Reads what the neighbour at hand has said. */
    private final class Reader implements StateMessage.Visitor, SignedEntries.Core {
        private Neighbour sender() {
            return Objects.requireNonNull(speaker, "set while a message is read");
        }

        @Override
        public void whole(StateMessage.Whole message) {
            Neighbour sender = sender();
            sender.toldBuckets = false;
            if (message.digest() != StateCore.this.whole()) {
                tellBuckets(sender);
            }
        }

        /** Where both have something, the child says what, and the parent finds the difference. */
        @Override
        public void buckets(StateMessage.Buckets message) {
            Neighbour sender = sender();
            tellBuckets(sender);
            for (int bucket = 0; bucket < Entries.BUCKETS; bucket++) {
                long theirs = message.digests().get(bucket);
                if (theirs == entries.digest(bucket)) {
                    continue;
                }
                if (theirs == 0) {
                    sender.due.addAll(StateCore.this.versions(bucket).keySet());
                } else if (sender.isParent && sender.toldFull.get(bucket)) {
                    tellVersions(sender, bucket);
                }
            }
        }

        /** Of a bucket that has too much for one message, each tells the other all. */
        private void tellVersions(Neighbour parent, int bucket) {
            SortedMap<Key, StateMessage.Version> held = StateCore.this.versions(bucket);
            List<StateMessage.Version> told = List.copyOf(held.values());
            if (bytesOf(held.keySet()) > messageBytes) {
                parent.due.addAll(held.keySet());
                told = List.of();
            }
            actions.send(parent.link, new StateMessage.Versions(bucket, told));
        }

        @Override
        public void versions(StateMessage.Versions message) {
            Neighbour sender = sender();
            SortedMap<Key, StateMessage.Version> ours = StateCore.this.versions(message.bucket());
            List<Key> wanted = new ArrayList<>();
            for (StateMessage.Version theirs : message.held()) {
                StateMessage.Version own = ours.remove(theirs.key());
                if (own == null || theirs.isNewerThan(own)) {
                    wanted.add(theirs.key());
                } else if (own.isNewerThan(theirs)) {
                    sender.due.add(theirs.key());
                }
            }
            sender.due.addAll(ours.keySet());
            // They came in one message, so they go into one.
            if (!wanted.isEmpty()) {
                actions.send(sender.link, new StateMessage.Wanted(wanted));
            }
        }

        @Override
        public void wanted(StateMessage.Wanted message) {
            for (Key key : message.keys()) {
                boolean isHere = key.isPresence()
                        ? presences.get(key.owner()) != null
                        : entries.get(key.owner(), key.table()) != null;
                if (isHere) {
                    sender().due.add(key);
                }
            }
        }

        @Override
        public void changes(StateMessage.Changes message) {
            Neighbour sender = sender();
            message.presences().forEach(this::presence);
            sender.unconfirmed += message.more() ? 1 : 0;
            if (signed == null) {
                message.entries().forEach(entry -> accept(entry, sender));
                drained(sender);
            } else {
                signed.received(message.entries(), sender);
                signed.verifyNext();
            }
        }

        @Override
        public void drained(Neighbour neighbour) {
            if (!neighbours.containsKey(neighbour.link)) {
                return;
            }
            for (; neighbour.unconfirmed > 0; neighbour.unconfirmed--) {
                actions.send(neighbour.link, new StateMessage.Taken());
            }
            if (neighbour.unverified.takeOverflow()) {
                compareSoon();
            }
        }

        private void presence(Presence sent) {
            Presence presence = signed == null ? sent : signed.screen(sent).orElse(null);
            if (presence == null) {
                return;
            }
            Presence known = presences.get(presence.owner());
            if (known == null || presence.isNewerThan(known)) {
                take(presence, presence.equals(sent) ? sender() : null);
            } else if (known.isForgotten() && known.isNewerThan(sent)) {
                // No comparison would tell the sender.
                sender().due.add(Key.presence(presence.owner()));
            }
        }

        @Override
        public boolean isVoid(Entry entry) {
            Presence presence = presences.get(entry.owner());
            return presence != null && presence.voids(entry);
        }

        @Override
        public void accept(Entry entry, Neighbour from) {
            Entry known = entries.get(entry.owner(), entry.table());
            if (known != null && known.signs(entry)) {
                from.due.add(known.key());
            } else if (entry.owner().equals(self)) {
                takeOwn(entry);
            } else if (isVoid(entry)) {
                // Whoever was cut off for long forgets it as well, or is its owner and writes it anew.
                from.due.add(Key.presence(entry.owner()));
            } else if (known == null) {
                acceptUnknown(entry, from);
            } else if (entry.isNewerThan(known)) {
                admit(entry, known, from);
            } else if (known.isNewerThan(entry)) {
                from.due.add(known.key());
            }
        }

        private void acceptUnknown(Entry entry, Neighbour from) {
            if (entry.value().isEmpty()) {
                // Whoever has the old value hears of its removal from whoever knows both.
                return;
            }
            Entry restored = discarded.newerThan(entry);
            Entry floor = floors.above(entry);
            if (restored != null) {
                admit(restored, null, null);
            } else if (floor == null) {
                admit(entry, null, from);
            } else if (floor.value().isEmpty()) {
                admit(floor, null, null);
            } else if (entries.of(entry.owner()).stream().noneMatch(held -> held.life() == floor.life())) {
                // The sender then drops its copy, and an owner whose clock was set back continues above the floor.
                declare(entry.owner(), true, 0, floor.life(), true);
            }
        }

        @Override
        public void replace(Entry withSeal) {
            entries.put(withSeal);
            if (withSeal.value().isEmpty()) {
                removals.add(withSeal, nowNanos);
            }
        }

        /** Replaces {@code known} by {@code entry} if the budget has room for it. */
        private void admit(Entry entry, @Nullable Entry known, @Nullable Neighbour from) {
            if (budgetOf(entry).hasRoomFor(entry, known)) {
                take(entry, from);
            } else {
                if (known != null) {
                    // It is better to have no value than one that is not true any more.
                    forget(known);
                }
                budgetOf(entry).refused(entry);
                actions.valueRefused(entry);
            }
        }

        @Override
        public void asked(StateMessage.Asked message) {
            questions.hear(nowNanos, message, sender(), neighbours.values());
        }

        @Override
        public void answers(StateMessage.Answers message) {
            questions.answers(nowNanos, sender().link, message);
        }

        @Override
        public void taken(StateMessage.Taken message) {
            Neighbour sender = sender();
            sender.untaken = Math.max(0, sender.untaken - 1);
        }
    }
}
