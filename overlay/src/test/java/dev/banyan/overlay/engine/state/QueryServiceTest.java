package dev.banyan.overlay.engine.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.net.security.MessageSignatures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QueryServiceTest {
    private static final List<String> MEMBERS = IntStream.range(1000, 2000)
            .mapToObj(i -> "ip-10-0-0-1.eu-west-1.compute-" + i)
            .toList();

    private final List<StateMessage.Asked> sent = new ArrayList<>();
    private final QueryService service = new QueryService(
            100,
            new QueryService.Group() {
                @Override
                public void ask(StateMessage.Asked question, Collection<String> members) {
                    sent.add(question);
                }

                @Override
                public void sendResponse(long id, Optional<Value> answer) {}

                @Override
                public void sendFailure(long id, String reason) {}

                @Override
                public Collection<String> members() {
                    return MEMBERS;
                }

                @Override
                public List<String> resolveNames(List<String> namesAndLabels) {
                    return namesAndLabels;
                }

                @Override
                public Executor callbackExecutor() {
                    return Runnable::run;
                }
            },
            new QuerySignatures(MessageSignatures.none(), "", ""));

    @Test
    void aLongListOfRecipientsIsSplitAndTheResponsesAreMerged() {
        List<String> recipients = MEMBERS.subList(0, 900);
        CompletableFuture<GatheredAnswers<String>> result = service.questions("q", TopicCodec.text(), TopicCodec.text())
                .ask("?", Duration.ofMinutes(1), recipients)
                .toCompletableFuture();
        assertThat(sent).hasSizeGreaterThan(1);
        assertThat(sent.stream().flatMap(part -> part.to().stream())).containsExactlyElementsOf(recipients);

        for (StateMessage.Asked part : sent) {
            assertThat(result).isNotDone();
            service.responsesReceived(
                    part.id(),
                    part.to().stream()
                            .filter(name -> !name.equals(recipients.get(500)))
                            .map(name -> new StateMessage.Answer(name, Optional.of(part.question()), Optional.empty()))
                            .toList(),
                    true);
        }

        assertThat(result).isDone();
        assertThat(result.join().byMember()).hasSize(899);
        assertThat(result.join().silent()).containsExactly(recipients.get(500));
    }
}
