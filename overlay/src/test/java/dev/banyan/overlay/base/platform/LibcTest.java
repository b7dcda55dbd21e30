package dev.banyan.overlay.base.platform;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LibcTest {
    @ParameterizedTest
    @CsvSource({
        "/lib/ld-musl-x86_64.so.1, true",
        "/lib/ld-musl-aarch64.so.1 (deleted), true",
        "/lib/libc.musl-x86_64.so.1, true",
        "/usr/lib/x86_64-linux-musl/libc.so, true",
        "/usr/local/musl/lib/libc.so, true",
        "/usr/lib/x86_64-linux-gnu/libc.so.6, false",
        "/home/musl/jdk/lib/libjava.so, false"
    })
    void recognizesMuslByAMappedFile(String file, boolean isMusl) {
        String maps = "55d0c0a00000-55d0c0a01000 r--p 00000000 08:01 17 /opt/jdk/bin/java\n"
                + "7f1c2e400000-7f1c2e414000 r-xp 00000000 08:01 42 " + file + "\n";

        assertThat(Libc.listsMusl(maps)).isEqualTo(isMusl);
    }
}
