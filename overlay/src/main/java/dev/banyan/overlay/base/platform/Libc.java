package dev.banyan.overlay.base.platform;

import java.util.regex.Pattern;

/** The C library of this process. */
public final class Libc {
    /** Matches musl's library file, which is also its dynamic loader. Alpine and Debian name the file differently. */
    private static final Pattern MUSL =
            Pattern.compile("/(ld-musl-[^/\\s]+|libc\\.musl-[^/\\s]+|[^/\\s]*musl/(lib/)?libc\\.so)");

    private static final boolean IS_MUSL =
            ProcFiles.read("self/maps").map(Libc::listsMusl).orElse(false);

    private Libc() {}

    /** Whether this JVM runs on musl, as on Alpine. A native library built for glibc may then crash the JVM. */
    public static boolean isMusl() {
        return IS_MUSL;
    }

    /**
     * Whether a process's memory map includes musl. Finding musl on disk would not show that the process uses it,
     * because a system may have both C libraries installed.
     */
    static boolean listsMusl(String maps) {
        return MUSL.matcher(maps).find();
    }
}
