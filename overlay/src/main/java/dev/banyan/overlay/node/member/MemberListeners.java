package dev.banyan.overlay.node.member;

import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.base.threads.Feed;
import dev.banyan.overlay.base.threads.FeedSubscription;
import dev.banyan.overlay.group.core.MemberEntry;
import dev.banyan.overlay.group.core.SiteSettings;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The listeners to a group's member list. Each reads the list when it is ready, so a slow one needs no buffer. Thread-safe. */
final class MemberListeners {
    private final Set<Runnable> wakeTasks = new CopyOnWriteArraySet<>();
    private volatile boolean closed;

    Subscription listen(String group, Supplier<List<MemberInfo>> members, Consumer<? super List<MemberInfo>> listener) {
        return FeedSubscription.<List<MemberInfo>>start(
                "the members of group " + group, wake -> new ChangedLists(members, wake), listener);
    }

    /** Call after a change of a state table. */
    void tableChanged(String table) {
        if (table.equals(MemberEntry.TABLE) || table.equals(SiteSettings.TABLE)) {
            wake();
        }
    }

    /** Call after the member list may have changed. Does not block. */
    void wake() {
        wakeTasks.forEach(Runnable::run);
    }

    void close() {
        closed = true;
        wake();
    }

    private final class ChangedLists implements Feed<List<MemberInfo>> {
        private final Supplier<List<MemberInfo>> members;
        private final Runnable wakeTask;
        private List<MemberInfo> last = List.of();

        ChangedLists(Supplier<List<MemberInfo>> members, Runnable wakeTask) {
            this.members = members;
            this.wakeTask = wakeTask;
            wakeTasks.add(wakeTask);
        }

        @Override
        public @Nullable List<MemberInfo> poll() {
            List<MemberInfo> current = closed ? last : members.get();
            if (current.equals(last)) {
                return null;
            }
            last = current;
            return current;
        }

        @Override
        public boolean isExhausted() {
            return closed;
        }

        @Override
        public void close() {
            wakeTasks.remove(wakeTask);
        }
    }
}
