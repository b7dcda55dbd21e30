package dev.banyan.server.mirror.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class MirrorUsersTest {
    private final MirrorUsers users = new MirrorUsers(List.of("no-such-user", "nobody", "4242"));

    @Test
    @EnabledOnOs(OS.LINUX)
    void allowsRootAndUsersListedByNameOrId() {
        assertThat(List.of(0, 4242, 65_534))
                .allMatch(uid -> users.refusal(OptionalInt.of(uid), "").isEmpty());
        assertThat(users.refusal(OptionalInt.of(4243), "images are"))
                .get()
                .asString()
                .contains("add the user 4243");
    }

    @Test
    void refusesAClientWhoseUserIsUnknown() {
        assertThat(users.refusal(OptionalInt.empty(), "images are"))
                .get()
                .asString()
                .contains("banyan.mirror.users = [\"*\"]");
    }
}
