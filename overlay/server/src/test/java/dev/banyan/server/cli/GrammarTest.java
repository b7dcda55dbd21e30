package dev.banyan.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.Main;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nouns and verbs lead to the right request, and wrong words to the right command. */
class GrammarTest extends AdminCommandTest {
    private record Outcome(int exitCode, List<String> requests, String out, String err) {}

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            deployment list --json                   | GET /v1/deployments
            deployment list --verify                 | GET /v1/deployments
            deployment status shop --environment a   | GET /v1/deployments/shop
            deployment status list --environment a   | GET /v1/deployments/list
            deployment status status --environment a | GET /v1/deployments/status
            deployment history shop --json           | GET /v1/deployments/shop/history
            deployment pause shop                    | POST /v1/deployments/shop/pause
            deployment resume shop --ignore-offline  | POST /v1/deployments/shop/resume
            deployment remove list                   | POST /v1/deployments/list/remove
            deployment promote shop --from a --to b  | POST /v1/deployments/shop/promote
            transfer list --json                     | GET /v1/transfers
            transfer status n/1/2                    | GET /v1/transfers/n/1/2/members
            transfer limit n/1/2 1mbit               | /v1/transfers/n/1/2/limit
            transfer cancel n/1/2                    | /v1/transfers/n/1/2
            release list remove                      | GET /v1/releases
            member list list --json                  | GET /v1/members
            topic list                               | GET /v1/topics
            subscriber remove list                   | POST /v1/durable/list/delete
            revocation list --json                   | GET /v1/revocations
            send /a --detach                         | POST /v1/send
            rollback app --to b --detach             | POST /v1/releases/app/rollback
            ask free --timeout 7s                    | 7000
            """)
    void aCommandMakesItsRequest(String line, String request) {
        admin.answers("GET /v1/transfers", 200, "[]").answers("GET /v1/members", 200, "[]");

        Outcome outcome = outcome(line);

        assertThat(outcome.requests()).as("%s", outcome).anyMatch(made -> made.contains(request));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            deployments --json              | mean 'banyan deployment list' or 'banyan deployment status'?
            deployments shop --verify       | mean 'banyan deployment list' or 'banyan deployment status'?
            deployments status shop         | mean 'banyan deployment status'?
            deployments remove shop         | mean 'banyan deployment remove'?
            deployments --json history shop | mean 'banyan deployment history'?
            transfers                       | mean 'banyan transfer list'?
            transfers show n/1/2            | mean 'banyan transfer status'?
            transfers cancel n/1/2          | mean 'banyan transfer cancel'?
            releases leave                  | mean 'banyan release list'?
            members --help                  | mean 'banyan member list'?
            topics                          | mean 'banyan topic list'?
            topics --delete purge           | mean 'banyan subscriber remove'?
            topics --delete=billing         | mean 'banyan subscriber remove'?
            revoke --list                   | mean 'banyan revocation list'?
            token delete 3f2a91c07b5e       | mean 'banyan token remove'?
            ask free --within 7s            | mean '--timeout'?
            send /a --wait none             | use --detach
            rollback app --wait none        | use --detach
            """)
    void aWrongFormDoesNothingAndNamesTheRightOne(String line, String hint) {
        Outcome outcome = outcome(line);

        assertThat(outcome.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(outcome.err()).contains(hint);
        assertThat(outcome.requests()).isEmpty();
    }

    @Test
    void subscriberListShowsOnlyTheDurableSubscribers() {
        admin.answers("GET /v1/durable", 200, """
                {"stores":[],"topics":[],"incomplete":["db"],"subscribers":[
                 {"name":"billing","node":"a","topic":"orders","active":true,"lag":3,"lagComplete":false}]}""");

        Outcome outcome = outcome("subscriber list");

        assertThat(outcome.out()).containsPattern("billing +a +orders +active +3\\+");
        assertThat(outcome.err()).contains("entries may be missing for db");
        assertThat(outcome("subscriber list --json").out()).startsWith("[").contains("billing");
    }

    @ParameterizedTest
    @CsvSource({
        "deployment rollback shop, banyan rollback",
        "deployment cancel shop, banyan rollback",
        "deployment create shop, banyan deploy",
        "release rollback shop, banyan rollback",
        "image pull shop:1, docker pull",
        "member remove web-1, banyan leave",
        "transfer remove 1, banyan transfer cancel",
        "topic remove news, banyan topic purge"
    })
    void aGuessedVerbLeadsToTheCommandWithThatEffect(String line, String suggested) {
        assertThat(outcome(line).err()).contains("Did you mean '" + suggested);
    }

    @Test
    void aNounWithoutAVerbListsItsVerbs() {
        assertThat(outcome("deployment").err()).contains("Add one of: history, list, pause,");
    }

    @Test
    void aDeploymentCanBeNamedRemove() {
        assertThat(outcome("deployment status remove").requests())
                .isNotEmpty()
                .allMatch(made -> made.startsWith("GET "));
    }

    @ParameterizedTest
    @CsvSource({"send /a --wait 2", "rollback app --wait all", "preload nginx:1", "preload -i urls.txt"})
    void detachIsRejectedIfTheCommandMustWait(String line) {
        Outcome outcome = outcome(line + " --detach");

        assertThat(outcome.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(outcome.err()).contains("--detach");
        assertThat(outcome.requests()).isEmpty();
    }

    private Outcome outcome(String line) {
        int before = admin.requests().size();
        TestConsole console = new TestConsole();
        int exitCode = Main.run(console.console(), (line + " --node " + admin.config()).split(" "));
        return new Outcome(exitCode, admin.requests().stream().skip(before).toList(), console.out(), console.err());
    }
}
