package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage.Routes;
import dev.banyan.overlay.engine.bulk.plan.Route;
import dev.banyan.overlay.engine.bulk.plan.Routing;
import dev.banyan.overlay.engine.bulk.plan.StripePlan;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends each member only its route (its own part of a transfer's plan) instead of the whole plan. {@link Planning}
 * decides which plans are distributed this way. The root of the group's tree sends the routes down the tree; each
 * member follows its own route and forwards those of its descendants. All members learn the version of the plan. A
 * member that takes part in the transfer but has no route of that version asks the root for its route.
 */
record RouteDistribution(
        Neighbourhood neighbourhood,
        CoordinatorSettings settings,
        GroupView group,
        MemberTracker memberTracker,
        Upstreams upstreams) {
    /** The maximum number of routes that the root sends in one turn of its event loop. */
    private static final int ROUTES_PER_TURN_MAX = 32;

    /**
     * The time that a member waits for its route before it asks the root. The wait grows by the same amount for every
     * {@link #SEATS_PER_TIMEOUT} members of the plan. A member that learns of a plan only from a new neighbour asks at
     * once.
     */
    private static final Duration ROUTE_TIMEOUT = Duration.ofSeconds(3);

    private static final int SEATS_PER_TIMEOUT = 2000;

    /** Starts to distribute a plan that this node has made as the root. */
    void begin(TransferRecord transfer, StripePlan plan, List<Route> routes) {
        StripePlan.Version version = plan.version();
        Routes summary = new Routes(
                transfer.header.id(),
                version.epoch(),
                version.root(),
                plan.seats().size(),
                true,
                List.of(),
                List.of());
        adoptPlanVersion(transfer, summary, null);
        transfer.plan = plan;
        transfer.routes.unsent = routes.iterator();
    }

    private void adoptPlanVersion(TransferRecord transfer, Routes summary, @Nullable NodeId from) {
        transfer.plan = null;
        transfer.unsentPlanSeats.clear();
        transfer.routes.unsent = Collections.emptyIterator();
        transfer.routes.newestPlan = summary;
        transfer.results.enableSumsIfLarge(summary.seatCount());
        neighbourhood.flood(summary, from);
    }

    void sendPlanVersion(TransferRecord transfer, NodeId peer) {
        Routes newest = transfer.routes.newestPlan;
        if (newest != null) {
            neighbourhood.send(peer, withRoutes(newest, false, List.of(), List.of()));
        }
    }

    private static Routes withRoutes(
            Routes message, boolean distributing, List<Routing.Peer> peers, List<PackedRoute> routes) {
        return new Routes(
                message.id(), message.epoch(), message.root(), message.seatCount(), distributing, peers, routes);
    }

    void received(TransferRecord transfer, NodeId from, Routes message, long nowNanos) {
        if (transfer.isNewerPlan(message.version())) {
            adoptPlanVersion(transfer, withRoutes(message, message.distributing(), List.of(), List.of()), from);
            long timeouts = message.distributing() ? 1 + message.seatCount() / SEATS_PER_TIMEOUT : 0;
            transfer.routes.cancelRequests();
            transfer.routes.scheduleRequest(nowNanos + timeouts * ROUTE_TIMEOUT.toNanos());
            if (memberTracker.isRootWithRoster()) {
                transfer.schedule.planSuperseded();
            }
        }
        if (neighbourhood.role(from) == LinkRole.PARENT && transfer.routes.newestPlan != null) {
            deliver(
                    transfer,
                    message,
                    message.routes().stream()
                            .map(route -> route.unpack(message.peers()))
                            .toList(),
                    nowNanos);
        }
    }

    /** Forwards a member's request for its route, or queues the route if this node is the root. */
    void routeRequested(TransferRecord transfer, NodeId member) {
        if (!memberTracker.isRootWithRoster()) {
            neighbourhood.sendToParent(new TransferMessage.RouteWanted(transfer.header.id(), member));
        } else {
            memberTracker.resendRoute(transfer, member);
        }
    }

    void update(TransferRecord transfer, long nowNanos) {
        RouteState state = transfer.routes;
        Routes newest = state.newestPlan;
        if (newest == null) {
            return;
        }
        if (needsRoute(transfer) && nowNanos >= state.nextRequestNanos()) {
            state.requestSent(nowNanos);
            routeRequested(transfer, neighbourhood.self);
        }
        List<Route> routes = new ArrayList<>();
        while (routes.size() < ROUTES_PER_TURN_MAX && state.unsent.hasNext()) {
            routes.add(state.unsent.next());
        }
        if (!state.unsent.hasNext()) {
            // Drop the exhausted iterator, which would keep the list of all routes in memory.
            state.unsent = Collections.emptyIterator();
        }
        for (Iterator<NodeId> members = state.membersToResend.iterator();
                routes.size() < ROUTES_PER_TURN_MAX && members.hasNext(); ) {
            memberTracker.routeOf(transfer, members.next()).ifPresent(routes::add);
            members.remove();
        }
        deliver(transfer, newest, routes, nowNanos);
    }

    private static boolean needsRoute(TransferRecord transfer) {
        return transfer.takesPart && transfer.results.isUnderWay();
    }

    long nextWakeNanos(TransferRecord transfer, long nowNanos) {
        RouteState state = transfer.routes;
        if (state.newestPlan == null) {
            return TreeProtocol.NEVER;
        } else if (state.unsent.hasNext() || !state.membersToResend.isEmpty()) {
            return nowNanos;
        }
        return needsRoute(transfer) ? Math.max(nowNanos, state.nextRequestNanos()) : TreeProtocol.NEVER;
    }

    /**
     * Follows this node's route, and forwards each other route to the child whose subtree contains that route's member. A route
     * is dropped if its member is no longer below this node.
     */
    private void deliver(TransferRecord transfer, Routes summary, List<Route> routes, long nowNanos) {
        if (routes.isEmpty()) {
            return;
        }
        Map<NodeId, List<Route>> byChild = new LinkedHashMap<>();
        for (Route route : routes) {
            if (route.node().equals(neighbourhood.self)) {
                follow(transfer, summary.version(), route, nowNanos);
            } else {
                group.childTowards(route.node())
                        .filter(child -> neighbourhood.role(child) == LinkRole.CHILD)
                        .ifPresent(child -> byChild.computeIfAbsent(child, _ -> new ArrayList<>())
                                .add(route));
            }
        }
        byChild.forEach((child, below) -> send(child, summary, below));
    }

    private void follow(TransferRecord transfer, StripePlan.Version version, Route route, long nowNanos) {
        StripePlan.Version own = transfer.routes.ownRouteVersion;
        if (own == null || version.compareTo(own) > 0 || (version.equals(own) && !route.equals(transfer.routing))) {
            transfer.routes.ownRouteVersion = version;
            if (transfer.planVersion().equals(Optional.of(version))) {
                transfer.routes.cancelRequests();
            }
            upstreams.applyPlan(transfer, route, route.recipient(), nowNanos);
        }
    }

    private void send(NodeId child, Routes summary, List<Route> routes) {
        Map<Routing.Peer, Integer> peerIndices = new LinkedHashMap<>();
        List<PackedRoute> packed = new ArrayList<>();
        for (int i = 0; i < routes.size(); i++) {
            packed.add(PackedRoute.of(routes.get(i), peerIndices));
            // The limit on results per message also bounds this message. Each peer and each route counts as two
            // results, because a peer is larger than a result, and the limit is checked only after a whole route.
            if (i == routes.size() - 1 || 2 * (peerIndices.size() + packed.size()) >= settings.resultsPerMessage()) {
                neighbourhood.send(
                        child, withRoutes(summary, summary.distributing(), List.copyOf(peerIndices.keySet()), packed));
                peerIndices.clear();
                packed.clear();
            }
        }
    }
}
