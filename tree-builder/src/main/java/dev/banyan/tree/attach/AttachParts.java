package dev.banyan.tree.attach;

import dev.banyan.tree.latency.Vivaldi;
import dev.banyan.tree.protocol.Member;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Creates the components of one {@link Attachment}: first those that hold state, then those that act on it. The latter
 * reach each other through this object, because their dependencies are cyclic.
 */
final class AttachParts {
    final AttachContext context;
    final Place place;
    final Children children;
    final SubtreeMembers roster;
    final MoveMargin margin;
    final ParentCost cost;
    final Vivaldi vivaldi;
    final CandidateTable table;
    final LookCandidates lookCandidates;
    final Displacement displacements;
    final ParentChoice choice;
    final Probes probes;
    final FailoverState failover;
    final RootDuty rootDuty;
    final IdleMode idle;
    final RosterAudit audit;
    final SubtreeReports reports;

    final LastResort lastResort;
    final ParentSearch search;
    final Departure departure;
    final PlaceChanges changes;
    final RootClaims claims;
    final TreeSwitch treeSwitch;
    final Reconnect reconnect;
    final Improvement improvement;
    final Admission admission;
    final Handover handover;
    final Reachability reachability;
    final SiteDuty sites;
    final LinkSurvey linkSurvey;

    AttachParts(Member self, AttachSettings settings, RandomGenerator random, BooleanSupplier hasBeenDialled) {
        context = new AttachContext(self, settings, random);
        place = new Place(context);
        children = new Children(context);
        roster = new SubtreeMembers(context, place);
        margin = new MoveMargin(settings);
        cost = new ParentCost(settings, context::site);
        vivaldi = new Vivaldi(random);
        table = new CandidateTable(context, margin, vivaldi);
        lookCandidates = new LookCandidates(context, table, cost, vivaldi);
        probes = new Probes(context, table, vivaldi);
        failover = new FailoverState(context, place, children);
        rootDuty = new RootDuty(context, place, children, roster);
        audit = new RosterAudit(context, children, roster);
        idle = new IdleMode(context, place, children, rootDuty);
        reports = new SubtreeReports(context, place, children, roster, vivaldi);
        displacements = new Displacement(context, table, margin, cost, new Exchange(margin, cost, vivaldi));
        choice = new ParentChoice(context, table, cost, displacements);
        lastResort = new LastResort(context, table, place);
        search = new ParentSearch(this);
        departure = new Departure(this);
        changes = new PlaceChanges(this);
        claims = new RootClaims(this);
        treeSwitch = new TreeSwitch(this);
        reconnect = new Reconnect(this);
        improvement = new Improvement(this);
        admission = new Admission(this);
        handover = new Handover(this);
        reachability = new Reachability(this, hasBeenDialled);
        linkSurvey = new LinkSurvey(this);
        sites = new SiteDuty(this);
    }
}
