package dev.banyan.server.identity.issuer;

import dev.banyan.overlay.group.enrol.EnrolResponse.Cause;
import dev.banyan.overlay.group.enrol.EnrolResponse.Refused;
import dev.banyan.overlay.net.security.NodeNames;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.server.identity.kubernetes.PodIdentity;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decides whether a machine whose join token has been authenticated may join under the node name that it requests. Pure functions. */
final class JoinRules {
    private JoinRules() {}

    /**
     * The state of the requested name.
     *
     * @param enrolled the machine that has or last had the name
     * @param isMember whether a running member has the name
     * @param isIssuer whether the issuer itself has the name
     * @param reservedBy a node that grants a permission to this name. If there is one, a new machine obtains the name
     *     only with a token for exactly this name
     */
    record NameState(
            String name,
            Optional<EnrolledNode> enrolled,
            List<Revocation> revocations,
            boolean isMember,
            boolean isIssuer,
            Optional<String> reservedBy) {}

    sealed interface Decision {}

    /**
     * The machine obtains the name.
     *
     * @param costsUse whether the join counts against the token's limit of uses; false for a retry
     * @param replaces whether the name's earlier certificates must be revoked first
     */
    record Grant(boolean costsUse, boolean replaces) implements Decision {}

    record Refuse(Refused response) implements Decision {}

    /** @param useCount the number of machines that have joined with the token */
    static Decision decide(TokenEntry token, int useCount, NameState requested, String keyId, Instant now) {
        String name = requested.name();
        if (token.isExpired(now)) {
            return deny("token " + token.id() + " expired at "
                    + Instant.ofEpochMilli(token.expiresMillis()).truncatedTo(ChronoUnit.SECONDS)
                    + "; create a new one with 'banyan token create'");
        }
        if (!token.allows(name)) {
            return deny("token " + token.id() + " allows only the names "
                    + String.join(", ", token.terms().names()) + ", not " + name + "; choose one with --name");
        }
        if (requested.isIssuer()) {
            return refuseAsTaken("the name " + name + " belongs to the issuer; choose another with --name");
        }
        if (requested.revocations().stream()
                .anyMatch(revocation -> revocation.keys().contains(keyId))) {
            return deny("this machine's key has been revoked; run 'banyan node reset', and join again");
        }
        Optional<EnrolledNode> holder = requested
                .enrolled()
                .filter(node -> requested.revocations().stream().noneMatch(node::isCoveredBy));
        boolean isRequesterHolder =
                holder.filter(node -> node.keyId().equals(keyId)).isPresent();
        if (isRequesterHolder && holder.get().token().equals(token.id())) {
            return new Grant(false, false);
        }
        if (isRequesterHolder && holder.get().edge() == token.terms().core()) {
            return deny(name
                    + (holder.get().edge()
                            ? " is an edge node, so it needs a token without --core"
                            : " is a core node, so it needs a token from 'banyan token create --core'")
                    + "; to change its role, run 'banyan node reset', and use a token with --replace");
        }
        if (token.isUsedUp(useCount)) {
            return deny("token " + token.id() + " has been used " + useCount + (useCount == 1 ? " time" : " times")
                    + ", which is its limit; create a new one with 'banyan token create --uses N'");
        }
        return isRequesterHolder ? new Grant(true, false) : decideForNewMachine(token, requested, holder.isPresent());
    }

    private static Decision decideForNewMachine(TokenEntry token, NameState requested, boolean hasHolder) {
        String name = requested.name();
        String createCommand = "'banyan token create --name " + name;
        Optional<Revocation> lastRevocation = requested.revocations().stream()
                .filter(revocation -> !revocation.replaced())
                .max(Comparator.comparing(Revocation::at));
        // A revoked name needs a token made for it after the revocation, because a stolen machine may still hold older
        // tokens.
        if (lastRevocation.isPresent()
                && !(token.listsExactly(name)
                        && token.createdMillis() > lastRevocation.get().at().toEpochMilli())) {
            return refuseAsTaken(
                    "the name " + name + " has been revoked; choose another with --name, or use a new token from "
                            + createCommand + (hasHolder ? " --replace'" : "'"));
        }
        if (lastRevocation.isPresent() && !hasHolder) {
            return new Grant(true, false);
        }
        boolean isTaken = requested.enrolled().isPresent() || requested.isMember();
        if (isTaken && !token.terms().replace()) {
            return refuseAsTaken("the name " + name
                    + " belongs to another machine; choose another with --name, or replace that machine with a token from "
                    + createCommand + " --replace'");
        }
        boolean mayBeCore =
                isTaken && requested.enrolled().filter(EnrolledNode::edge).isEmpty();
        Optional<String> protectionReason = requested
                .reservedBy()
                .map(node -> "has permissions on " + node)
                .or(() -> requested
                        .enrolled()
                        .filter(EnrolledNode::byName)
                        .map(_ -> "was enrolled with a token of its own"))
                .or(() -> Optional.of("may belong to a core node")
                        .filter(_ -> mayBeCore && !token.terms().core()));
        if (protectionReason.isPresent() && !token.listsExactly(name)) {
            return deny("the name " + name + " " + protectionReason.get() + ", so it needs a token from "
                    + createCommand + (isTaken ? " --replace'" : "'"));
        }
        return new Grant(true, isTaken);
    }

    /**
     * Refuses a name to which a node grants permissions by a pattern, unless the token is limited to that pattern. A token that has already enrolled
     * such a name keeps working, so that granting permissions to a fleet does not stop it from growing.
     *
     * @param active the enrolled machines that are not revoked
     */
    static Optional<Refused> refuseByPattern(TokenEntry token, String name, List<EnrolledNode> active) {
        Set<String> checked = new HashSet<>();
        for (EnrolledNode grantor : active) {
            for (String pattern : grantor.declaration()
                    .patternsMatching(name)
                    .filter(checked::add)
                    .toList()) {
                NodeNames names = new NodeNames(List.of(pattern));
                if (!token.isLimitedTo(pattern, name)
                        && active.stream()
                                .noneMatch(node -> node.token().equals(token.id()) && names.contains(node.name()))) {
                    return Optional.of(new Refused(
                            Cause.DENIED,
                            "the names " + pattern + " have permissions on " + grantor.name() + ", so " + name
                                    + " needs a token from \"banyan token create --name '" + pattern + "'\""));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Refuses a token that is bound to a service account, unless a pod of that account requests its permitted name: the
     * pod's name if the token is for core nodes, and otherwise the name of the pod's Kubernetes node.
     */
    static Optional<Refused> refuseByPod(TokenEntry token, String name, Optional<PodIdentity> pod) {
        Optional<String> permittedName = pod.filter(
                        one -> one.serviceAccount().equals(token.terms().serviceAccount()))
                .map(one -> token.terms().core() ? one.name() : one.machine());
        if (permittedName.filter(name::equalsIgnoreCase).isPresent()) {
            return Optional.empty();
        }
        return Optional.of(new Refused(
                Cause.DENIED,
                "token " + token.id()
                        + permittedName
                                .map(allowed -> " admits this pod only as " + allowed + ", not as " + name)
                                .orElse(" admits only the pods of the Helm chart")
                        + "; use a token from 'banyan token create', in a pod through the chart's value tokenSecret"));
    }

    private static Decision deny(String text) {
        return new Refuse(new Refused(Cause.DENIED, text));
    }

    private static Decision refuseAsTaken(String text) {
        return new Refuse(new Refused(Cause.NAME_TAKEN, text));
    }
}
