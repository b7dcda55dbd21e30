package dev.banyan.server.admin.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.server.admin.console.ConsoleSessions.Credentials;
import dev.banyan.server.admin.console.ConsoleSessions.NewSession;
import dev.banyan.server.admin.console.ConsoleSessions.Scope;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ConsoleSessionsTest {
    private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 1);
    private final ConsoleSessions sessions = new ConsoleSessions(nanos::get);

    private NewSession open(Scope scope) {
        return sessions.open(sessions.newCode(scope)).orElseThrow();
    }

    @Test
    void aCodeOpensOneSessionOfItsScope() {
        String code = sessions.newCode(Scope.READING);

        NewSession opened = sessions.open(code).orElseThrow();

        assertThat(sessions.scope(opened.credentials())).contains(Scope.READING);
        assertThat(sessions.open(code)).as("the second time").isEmpty();
        assertThat(sessions.scope(new Credentials(code, code)))
                .as("a code is no cookie")
                .isEmpty();
        assertThat(sessions.open(opened.credentials().cookie()))
                .as("a cookie is no code")
                .isEmpty();
    }

    @Test
    void aCodeIsOfNoUseAfterItsTime() {
        String code = sessions.newCode(Scope.ALL);
        nanos.addAndGet(ConsoleSessions.CODE_LIFETIME.toNanos());

        assertThat(sessions.open(code)).isEmpty();
    }

    @Test
    void aSessionEndsAfterItsTimeHoweverMuchItIsUsed() {
        Credentials proof = open(Scope.ALL).credentials();
        nanos.addAndGet(ConsoleSessions.SESSION_LIFETIME.toNanos() - 1);
        assertThat(sessions.scope(proof)).contains(Scope.ALL);
        nanos.incrementAndGet();

        assertThat(sessions.scope(proof)).isEmpty();
    }

    @Test
    void theOldestEndsWhenThereAreTooMany() {
        String firstCode = sessions.newCode(Scope.ALL);
        for (int i = 0; i < ConsoleSessions.CODES_MAX; i++) {
            sessions.newCode(Scope.ALL);
        }
        assertThat(sessions.open(firstCode)).isEmpty();

        Credentials first = open(Scope.ALL).credentials();
        Credentials second = open(Scope.ALL).credentials();
        for (int i = 1; i < ConsoleSessions.SESSIONS_MAX; i++) {
            open(Scope.ALL);
        }
        assertThat(sessions.scope(first)).isEmpty();
        assertThat(sessions.scope(second)).contains(Scope.ALL);
    }

    @Test
    void aSessionThatWasEndedIsOver() {
        Credentials proof = open(Scope.ALL).credentials();
        sessions.end(proof);

        assertThat(sessions.scope(proof)).isEmpty();
    }
}
