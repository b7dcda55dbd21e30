package dev.banyan.server.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.cli.AdminCommandTest;
import dev.banyan.server.cli.ExitCode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopicStatusTest extends AdminCommandTest {
    @BeforeEach
    void reportTopics() {
        admin.answers("GET /v1/topics", 200, """
                {"topics":[
                {"topic":"orders.eu","publishers":1,"subscribers":2,"messages":30,"behindBytes":400,"wholeGroup":true},
                {"topic":"news","publishers":5,"subscribers":6,"messages":7,"behindBytes":0,"wholeGroup":false}]}""");
        admin.answers("GET /v1/durable", 200, """
                {"incomplete":["db-3"],
                "stores":[{"node":"db-1","patterns":["orders.>"],"online":true,"failure":""},
                {"node":"db-2","patterns":["logs","audit"],"online":false,"failure":""}],
                "topics":[{"topic":"orders.eu","node":"db-1","messages":29,"bytes":900},
                {"topic":"logs","node":"db-2","messages":1,"bytes":10}],
                "subscribers":[{"name":"billing","node":"a","topic":"orders.*","active":true,"lag":3,"lagComplete":true},
                {"name":"odd","node":"a","topic":"not..a.pattern","active":false,"lag":0,"lagComplete":true}]}""");
    }

    @Test
    void showsOnlyWhatConcernsTheTopic() {
        assertThat(run("topic", "status", "orders.eu")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).isEqualTo("""
                topic           orders.eu
                state           in use
                publishers      1
                subscribers     2
                messages        30
                unacknowledged  400 bytes

                store  patterns  state
                db-1   orders.>  online

                stored topic  store  messages       size
                orders.eu     db-1         29  900 bytes

                durable name  node  topic     state   lag
                billing       a     orders.*  active    3
                """);
        assertThat(recorded.err()).contains("entries may be missing for db-3").doesNotContain("only a part");
    }

    @Test
    void figuresOfASubtreeAreMarked() {
        assertThat(run("topic", "status", "news")).isEqualTo(ExitCode.OK);
        assertThat(recorded.err()).contains("may cover only a part of the group");
    }

    @ParameterizedTest
    @ValueSource(strings = {"logs", "not..a.pattern"})
    void aStoredCopyOrADurableSubscriberKeepsAnUnusedTopicKnown(String topic) {
        assertThat(run("topic", "status", topic)).isEqualTo(ExitCode.OK);
        assertThat(recorded.out()).contains("not in use").doesNotContain("publishers");
    }

    @Test
    void jsonHasTheSameSelection() {
        assertThat(run("topic", "status", "logs", "--json")).isEqualTo(ExitCode.OK);
        assertThat(recorded.out())
                .startsWith("{\"topic\":\"logs\",\"live\":null,\"durable\":{")
                .contains("db-2")
                .doesNotContain("db-1", "billing");
    }

    @Test
    void anIdleTopicWhoseStoreIsOfflineIsNotReportedAsAbsent() {
        assertThat(run("topic", "status", "audit")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.err()).contains("may be stored on db-2");
    }

    @Test
    void aNameThatOnlyPatternsMatchIsUnknown() {
        assertThat(run("topic", "status", "orders.ue", "--json")).isEqualTo(ExitCode.FAILED);
        assertThat(recorded.out()).isEmpty();
        assertThat(recorded.err())
                .contains("no topic named 'orders.ue' is in use or stored", "entries may be missing for db-3");
    }
}
