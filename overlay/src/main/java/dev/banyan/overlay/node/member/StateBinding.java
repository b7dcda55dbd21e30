package dev.banyan.overlay.node.member;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.engine.state.QuerySignatures;
import dev.banyan.overlay.engine.state.Tables;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.StateActions;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.StateSignatures;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.group.GroupContext;
import dev.banyan.overlay.group.GroupFeatures;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.Done;

/** Connects a group's state tables and queries to its current session, which a rejoin replaces. Thread-safe. */
final class StateBinding implements QueryService.Group {
    private final MemberFeatures member;
    private final Tables tables;
    private final QueryService queries;
    private final UnsignedMembers unsigned = new UnsignedMembers();

    /** @param member is only stored here, so it need not be fully constructed */
    StateBinding(MemberFeatures member, String group, int valueBytesMax, QuerySignatures signatures) {
        this.member = member;
        this.tables = new Tables(group, valueBytesMax, (table, value) -> Callbacks.onCallbackThread(put(table, value)));
        this.queries = new QueryService(valueBytesMax, this, signatures);
    }

    Tables tables() {
        return tables;
    }

    QueryService queries() {
        return queries;
    }

    /** Returns the object that executes the effects of one session's {@code StateCore}. */
    StateActions actions(GroupContext group, GroupFeatures.StateLinks links) {
        return new Actions(group, links);
    }

    /** Returns the sorted names of the other members from which no signed member table entry has arrived. */
    List<String> unsignedMembers() {
        return unsigned.find(member.members.names(), member.self, tables);
    }

    private CompletionStage<Done> put(String table, Optional<Value> value) {
        GroupContext group = member.context();
        long millis = Instant.now().toEpochMilli();
        return group.ask(written -> {
            group.tellCore((core, now) -> core.put(now, table, millis, value)
                    .ifPresentOrElse(
                            reason -> written.completeExceptionally(new OverlayException(
                                    "cannot write to table " + table + " of group " + group.name() + ": " + reason)),
                            () -> written.complete(Done.getInstance())));
            if (!written.isDone()) {
                // The session is over, so the core did not run.
                written.completeExceptionally(new OverlayException(
                        Reason.CLOSED, member.sessions.hasLeft() ? GroupContext.LEFT : GroupContext.INTERRUPTED));
            }
        });
    }

    private void sendToCore(GroupContext.CoreInput input) {
        GroupContext group = member.context();
        group.runOnLoop(() -> group.tellCore(input));
    }

    @Override
    public void ask(StateMessage.Asked query, Collection<String> members) {
        if (member.sessions.hasLeft()) {
            throw new OverlayException(
                    Reason.CLOSED, "this node has left group " + member.groupName + "; join it again");
        }
        sendToCore((core, now) -> core.ask(now, query, members));
    }

    @Override
    public void sendResponse(long id, Optional<Value> answer) {
        sendToCore((core, now) ->
                core.state(now, state -> state.queries().submitOwnResponse(now, id, answer, Optional.empty())));
    }

    @Override
    public void sendFailure(long id, String reason) {
        sendToCore((core, now) -> core.state(
                now, state -> state.queries().submitOwnResponse(now, id, Optional.empty(), Optional.of(reason))));
    }

    @Override
    public void verified(long id, List<StateMessage.Answer> answers, boolean waveOver) {
        sendToCore((core, now) -> core.state(now, state -> state.queries().verified(now, id, answers, waveOver)));
    }

    @Override
    public Collection<String> members() {
        return member.members.names();
    }

    @Override
    public List<String> resolveNames(List<String> namesAndLabels) {
        return member.resolveRecipients(namesAndLabels);
    }

    @Override
    public List<String> unreachable(List<String> namesAndLabels) {
        return member.addressees.failedMembers(namesAndLabels);
    }

    @Override
    public Executor callbackExecutor() {
        return Callbacks.POOL;
    }

    private final class Actions implements StateActions {
        private final GroupFeatures.StateLinks links;

        private final GroupContext group;

        Actions(GroupContext group, GroupFeatures.StateLinks links) {
            this.group = group;
            this.links = links;
        }

        @Override
        public Optional<StateSignatures> signatures() {
            return group.host().signatures().canSign()
                    ? Optional.of(new SessionSignatures(group, unsigned))
                    : Optional.empty();
        }

        @Override
        public void send(int link, StateMessage message) {
            links.send(link, message);
        }

        @Override
        public void valueChanged(Entry entry, boolean alive) {
            tables.changed(entry, alive);
            member.memberListeners.tableChanged(entry.table());
        }

        @Override
        public void valueForgotten(Entry entry) {
            tables.removeRow(entry);
            member.memberListeners.tableChanged(entry.table());
        }

        @Override
        public void valueRefused(Entry entry) {
            tables.warnRefused(entry);
        }

        @Override
        public void queryReceived(StateMessage.Asked query) {
            queries.queryReceived(query);
        }

        @Override
        public void verifyResponses(long id, List<StateMessage.Answer> answers, boolean waveOver) {
            queries.verifyResponses(id, answers, waveOver);
        }

        @Override
        public void responsesReceived(long id, List<StateMessage.Answer> answers, boolean last) {
            queries.responsesReceived(id, answers, last);
        }
    }
}
