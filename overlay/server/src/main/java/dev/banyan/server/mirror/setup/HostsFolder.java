package dev.banyan.server.mirror.setup;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One folder of containerd's {@code config_path}, as it is and as it would be without Banyan. Comments in {@code
 * hosts.toml} state what Banyan added, so that this information changes atomically with the file. Once somebody edits a
 * file that Banyan created, the file counts as the operator's.
 *
 * @param text the content of {@code hosts.toml}; empty if there is no such file
 * @param original the content without Banyan's changes; empty if the file would not exist
 * @param isCreatedByBanyan whether the folder exists only because of Banyan
 */
record HostsFolder(Path path, Optional<String> text, Optional<String> original, boolean isCreatedByBanyan) {
    /** Banyan's copy of CA certificates. Its suffix makes containerd load it only if {@code hosts.toml} names it. */
    static final String CA_COPY = "banyan-ca.pem";

    /** The temporary name of a new {@code hosts.toml}. The usual temporary name could collide with an operator's file. */
    static final String DRAFT = "banyan-hosts";

    static final List<String> TEMPORARY_FILES =
            List.of(DRAFT, DRAFT + AtomicFile.TEMPORARY_SUFFIX, CA_COPY + AtomicFile.TEMPORARY_SUFFIX);

    private static final String CREATED_MARK = "# 'banyan mirror setup' (format 1) created this ";
    private static final int CHECKSUM_CHARS = 16;
    private static final Pattern CREATED_MARK_PATTERN =
            Pattern.compile(Pattern.quote(CREATED_MARK) + "(directory|file|content); checksum (\\w+)\\R");

    /** Earlier releases wrote whole files, which had neither a format number nor a checksum. */
    private static final String UNVERSIONED_MARK = "# Written by 'banyan mirror setup', which replaces this file.\n";

    private static final Pattern UNVERSIONED_MIRROR_TABLE = Pattern.compile(
            "(?m)^\\[host\\.\"http://127\\.0\\.0\\.1:\\d+\"]\\R.*\\R  dial_timeout.*(?:\\R  \\w.*)*+\\R?");
    /** An earlier release's unedited file, without its mark and the mirror's table. */
    private static final Pattern UNVERSIONED_REST =
            Pattern.compile("server = .*\n(override_path = true\n)?(ca = \\[.*\n)?(client = \\[\\[.*\n)?\n");

    /** Reads a folder. A folder that does not exist yet counts as created by Banyan. */
    static HostsFolder read(Path path) throws IOException {
        // Without this check, Java would only report hosts.toml as missing if the folder is a regular file.
        if (Files.exists(path) && !Files.isDirectory(path)) {
            throw new IOException(path + " is not a directory");
        }
        Optional<String> text = Toml.readIfExists(path.resolve(HostsFile.NAME));
        if (text.isEmpty()) {
            return new HostsFolder(path, text, text, Files.notExists(path, LinkOption.NOFOLLOW_LINKS));
        }
        String rest = HostsEntry.removeFrom(text.get());
        Matcher created = CREATED_MARK_PATTERN.matcher(rest);
        String createdPart = "directory";
        boolean isEdited;
        if (created.find()) {
            createdPart = created.group(1);
            rest = rest.substring(0, created.start()) + rest.substring(created.end());
            isEdited = !checksum(rest).equals(created.group(2));
        } else if (rest.startsWith(UNVERSIONED_MARK)) {
            rest = UNVERSIONED_MIRROR_TABLE
                    .matcher(rest.substring(UNVERSIONED_MARK.length()))
                    .replaceFirst("");
            isEdited = !UNVERSIONED_REST.matcher(rest).matches();
        } else {
            return new HostsFolder(path, text, Optional.of(rest), false);
        }
        if (isEdited) {
            // containerd 1 ignores a file without a host table, so add an empty one if none remains.
            String addedHostTable = HostsFile.parse(path, rest).hasHostTable() ? "" : "\n[host]\n";
            return new HostsFolder(path, text, Optional.of(rest + addedHostTable), false);
        }
        return new HostsFolder(
                path,
                text,
                createdPart.equals("content") ? Optional.of("") : Optional.empty(),
                createdPart.equals("directory") && hasOnlyOwnFiles(path));
    }

    private static boolean hasOnlyOwnFiles(Path path) throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .allMatch(name ->
                            name.equals(HostsFile.NAME) || name.equals(CA_COPY) || TEMPORARY_FILES.contains(name));
        }
    }

    private static String checksum(String text) {
        return Sha256.hex(text).substring(0, CHECKSUM_CHARS);
    }

    Path file() {
        return path.resolve(HostsFile.NAME);
    }

    /** True if the file has no operator's content, so that Banyan generates all of it, not just the mirror's table. */
    boolean isGenerated() {
        return original.orElse("").isEmpty();
    }

    /** Whether the folder or file is a symbolic link. Banyan leaves those alone: they may be shared, or belong to a configuration tool. */
    boolean isLinked() {
        return Files.isSymbolicLink(path) || Files.isSymbolicLink(file());
    }

    /** A generated file's first line: what Banyan created, and a checksum of the text without the mirror's table. */
    String createdMark(String generated) {
        String createdPart = original.isPresent() ? "content" : "file";
        return CREATED_MARK + (isCreatedByBanyan ? "directory" : createdPart) + "; checksum " + checksum(generated)
                + "\n";
    }
}
