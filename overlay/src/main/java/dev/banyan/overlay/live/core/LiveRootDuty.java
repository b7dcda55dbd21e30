package dev.banyan.overlay.live.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;

/** What the root does for the group: moves the floors, strikes who is gone, ends and forgets streams. */
final class LiveRootDuty {
    private final LiveState state;
    private final LiveRoster roster;
    private final LiveReports reports;
    private final Announcer announcer;
    private final Endings endings;
    private final Receipts receipts;
    private final Absences absences;
    private final LinkedHashSet<StreamState> moved = new LinkedHashSet<>();
    /** The last that were struck, for neighbours that come later. */
    private final Deque<Departed> departed = new ArrayDeque<>();

    private long rootSinceNanos;
    private long calmSinceNanos;
    private long floorsDueNanos;
    /** The same while nobody waits for them. */
    private long calmFloorsDueNanos;

    private boolean urgent;
    private boolean frozen;

    LiveRootDuty(
            LiveState state,
            LiveRoster roster,
            LiveReports reports,
            Announcer announcer,
            Endings endings,
            Receipts receipts,
            Absences absences) {
        this.absences = absences;
        this.state = state;
        this.roster = roster;
        this.reports = reports;
        this.announcer = announcer;
        this.endings = endings;
        this.receipts = receipts;
    }

    void began() {
        rootSinceNanos = state.nowNanos;
        calmSinceNanos = state.nowNanos;
        frozen = true;
        newTerm();
        allMoved();
    }

    private void allMoved() {
        moved.addAll(state.streams.values());
        urgent = true;
    }

    /** Another root has moved a floor, and may have given up members that this one counts. */
    void floorMovedByAnother() {
        if (state.root) {
            newTerm();
        }
    }

    private void newTerm() {
        state.newTerm();
        receipts.termChanged();
        announcer.allFloorsChanged();
    }

    void changed(StreamState stream) {
        if (state.root) {
            moved.add(stream);
            // The publisher waits for subscribers.
            urgent = urgent
                    || stream.isNewsUrgent()
                    || stream.members != stream.topic.audience().members();
        }
    }

    /** Members that do not count any more; told on to the children. */
    void departed(List<Departed> members) {
        if (members.isEmpty()) {
            return;
        }
        List<Departed> news = new ArrayList<>();
        List<Departed> repeated = new ArrayList<>();
        for (Departed member : members) {
            // Evictions are kept as often as they occur: members count their own.
            boolean known = member.cause() == Departed.Cause.DEMOTED && departed.remove(member);
            (known && member.stream().isPresent() ? repeated : news).add(member);
            departed.addLast(member);
            if (departed.size() > state.settings.departedLimit()) {
                departed.removeFirst();
            }
        }
        tell(news, repeated);
    }

    /** Every child is told the news. Repeated names matter only to the receipts of their stream. */
    private void tell(List<Departed> news, List<Departed> repeated) {
        receipts.departed(news);
        receipts.departed(repeated);
        for (PeerLink link : state.links.values()) {
            if (!link.isChild()) {
                continue;
            }
            List<Departed> told = new ArrayList<>(news);
            for (Departed member : repeated) {
                Channel channel = link.channels.get(member.stream().orElseThrow());
                if (channel != null && channel.leadsToReceipts()) {
                    told.add(member);
                }
            }
            if (!told.isEmpty()) {
                state.send(link, new LiveFrame.Evicted(told));
            }
        }
    }

    /** A new child may have missed some. */
    void greet(PeerLink child) {
        if (!departed.isEmpty()) {
            state.send(child, new LiveFrame.Evicted(List.copyOf(departed)));
        }
    }

    /** What the parent says of a floor; that of a former parent counts only as far as floors never fall. */
    void adoptFloor(Channel channel) {
        Floor told = channel.floorTold;
        if (told == null) {
            return;
        }
        StreamState stream = channel.stream;
        stream.toldFloor = Math.max(stream.toldFloor, told.offset());
        stream.floor = Math.max(stream.floor, told.offset());
        if (channel.link == state.parent) {
            stream.frozen = told.frozen();
            stream.members = told.members();
        }
        receipts.floorChanged(stream);
        announcer.floorChanged(stream);
        state.touch(stream);
    }

    void tick() {
        roster.strikeOverdue();
        if (!state.root) {
            return;
        }
        if (state.parent == null) {
            roster.dropNews();
        }
        if (roster.hasDeparted() || reports.hasDeparted()) {
            List<Departed> gone = new ArrayList<>(roster.takeDeparted());
            gone.addAll(reports.takeDeparted());
            absences.evicted(gone);
            departed(gone);
            if (frozen) {
                // Some floors may have waited for none but those.
                allMoved();
            }
        }
        thaw();
        if (state.nowNanos >= nextFloorsNanos() && !moved.isEmpty()) {
            floorsDueNanos = state.nowNanos + state.settings.reportInterval().toNanos();
            calmFloorsDueNanos = Math.max(floorsDueNanos, state.nowNanos + LiveReports.CALM_NANOS);
            urgent = false;
            moveFloors();
        }
        if (state.nowNanos >= endings.nextWakeNanos(calmSinceNanos)) {
            endings.endTheMissed(calmSinceNanos);
        }
    }

    private void thaw() {
        boolean now = roster.isAnybodyMissing() || isNew();
        if (now) {
            calmSinceNanos = state.nowNanos;
        }
        if (now != frozen) {
            frozen = now;
            allMoved();
        }
    }

    /** Some may not have found this root yet. */
    private boolean isNew() {
        return state.nowNanos < settledNanos();
    }

    private long settledNanos() {
        return rootSinceNanos + state.settings.orphanGrace().toNanos();
    }

    private void moveFloors() {
        List<StreamState> all = List.copyOf(moved);
        moved.clear();
        for (StreamState stream : all) {
            if (state.streams.get(stream.id) != stream) {
                continue;
            }
            Extent extent = reports.extent(stream, 0);
            long most = extent.most().offset();
            long least = extent.least() == Extent.NOBODY ? most : extent.least();
            boolean waits = frozen && (isNew() || roster.awaitsMissing(stream.id));
            long floor = waits ? stream.floor : Math.max(stream.floor, least);
            int members = Math.max(0, stream.topic.audience().members() - extent.demoted());
            if (roster.staleCounts.holdsBack(stream) || (least == 0 && floor > 0)) {
                // The count accompanies the floor, and these additional members have acknowledged nothing.
                members = Math.min(members, stream.members);
            }
            boolean moves = !waits && floor != stream.toldFloor;
            List<Departed> omitted = moves ? reports.omitted(stream) : List.of();
            if (!omitted.isEmpty()) {
                // The names precede the watermark, so every receipt that it completes has them.
                tell(List.of(), omitted);
            }
            if (moves || members != stream.members || waits != stream.frozen) {
                stream.floor = floor;
                stream.toldFloor = floor;
                stream.members = members;
                stream.frozen = waits;
                announcer.floorChanged(stream);
                receipts.floorChanged(stream);
                state.touch(stream);
            }
            endings.endIfLost(stream, calmSinceNanos);
            endings.forgetIfAllHaveIt(stream, most, frozen);
        }
    }

    private long nextFloorsNanos() {
        return urgent ? floorsDueNanos : calmFloorsDueNanos;
    }

    long nextWakeNanos() {
        if (!state.root) {
            return roster.nextStrikeNanos();
        }
        long next = Math.min(roster.nextStrikeNanos(), endings.nextWakeNanos(calmSinceNanos));
        if (frozen && isNew()) {
            next = Math.min(next, settledNanos());
        }
        return moved.isEmpty() ? next : Math.min(next, nextFloorsNanos());
    }
}
