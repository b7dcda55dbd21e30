package dev.banyan.overlay.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Headers;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.group.Recipients;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PublisherRecipientsTest implements RecipientResolver {
    private final SortedMap<String, Map<String, String>> labels = new TreeMap<>(
            Map.of("b", Map.of("stage", "test", "role", "web"), "c", Map.of("stage", "test", "role", "db")));
    private long nowNanos;

    @Override
    public List<String> resolve(List<String> namesAndLabels) {
        return Recipients.resolve(namesAndLabels, labels);
    }

    @Override
    public boolean isThisMember(String nameOrLabel) {
        return false;
    }

    private PublisherRecipients publisher(String selector, String... listed) {
        return new PublisherRecipients(Selector.parse(selector).restrict(List.of(listed)), this, () -> nowNanos);
    }

    @Test
    void aSelectorTravelsAsNamesThatFollowTheLabels() {
        PublisherRecipients recipients = publisher("stage=test", "role=web", "role=db");
        assertThat(recipients.headerEntries()).containsExactly("b", "c");
        labels.put("c", Map.of("stage", "live"));
        labels.put("d", Map.of("stage", "test", "role", "web"));
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        assertThat(recipients.headerEntries()).containsExactly("b", "d");
    }

    @Test
    void nobodyDeliversAMessageOnceNoMemberMatches() {
        PublisherRecipients recipients = publisher("role=web");
        labels.clear();
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        assertThat(RecipientHeader.stripIfAddressed(
                        RecipientHeader.add(Headers.NONE, recipients.headerEntries()), OnlyMember.A))
                .isEmpty();
    }
}
