package dev.banyan.server.admin.routes;

import dev.banyan.server.admin.TopicToken;
import dev.banyan.server.admin.json.ReloadReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The tokens that currently give clients of the admin API access to topics. Thread-safe. */
public final class TopicTokens {
    private volatile Map<TopicToken, TopicAccess> current = Map.of();

    public TopicTokens(List<TopicToken> tokens) {
        replace(tokens);
    }

    /** Puts these tokens into effect, and ends the subscriptions of those that were removed or changed. Returns the differences. */
    public synchronized List<ReloadReport.Change> replace(List<TopicToken> tokens) {
        Map<TopicToken, TopicAccess> before = current;
        Map<TopicToken, TopicAccess> next = new HashMap<>();
        tokens.forEach(token -> next.put(token, before.getOrDefault(token, new TopicAccess(token))));
        current = next;
        SortedMap<String, String> changes = new TreeMap<>();
        before.forEach((token, access) -> {
            if (!next.containsKey(token)) {
                access.revoke();
                changes.put(token.name(), "revoked");
            }
        });
        tokens.stream()
                .filter(token -> !before.containsKey(token))
                .forEach(token -> changes.merge(token.name(), "added", (_, _) -> "changed"));
        return changes.entrySet().stream()
                .map(change -> new ReloadReport.Change("topic token " + change.getKey(), null, change.getValue()))
                .toList();
    }

    boolean anyAllowsOrigin(String origin) {
        return current.values().stream().anyMatch(access -> access.allowsWebOrigin(origin));
    }

    Optional<TopicAccess> find(String presentedSecret) {
        return current.entrySet().stream()
                .filter(entry -> entry.getKey().secret().matches(presentedSecret))
                .map(Map.Entry::getValue)
                .findAny();
    }
}
