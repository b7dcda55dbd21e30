package dev.banyan.server.admin.json;

import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.ReleaseVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The versions of received directories at the members of a group.
 *
 * @param versions by member and directory
 * @param silent names of members from which nothing came in time
 * @param members names of the members that answered, with or without versions
 */
public record ReleasesReport(List<Version> versions, List<String> silent, List<String> members) {
    public ReleasesReport {
        versions = List.copyOf(versions);
        silent = List.copyOf(silent);
        // An older node does not send them.
        members = List.copyOf(Objects.requireNonNullElse(members, List.of()));
    }

    /**
     * A version at a member.
     *
     * @param name of the directory
     * @param version 64 hexadecimal digits; the first few name it
     * @param present whether the name stands for it
     * @param before the version that it replaced; empty if it was the first
     * @param transfer that brought it
     * @param source node that sent it
     * @param bytes of all files together
     * @param names of files, directories and links in it
     * @param owners whether files have the owners of the originals
     * @param since when it came, of a former version when it was replaced, in UTC
     */
    public record Version(
            String member,
            String name,
            String version,
            boolean present,
            String before,
            String transfer,
            String source,
            long bytes,
            int names,
            boolean owners,
            String since) {}

    public static ReleasesReport of(GatheredAnswers<List<ReleaseVersion>> answers) {
        List<Version> versions = new ArrayList<>();
        answers.byMember()
                .forEach((member, held) -> held.forEach(version -> versions.add(new Version(
                        member,
                        version.name(),
                        version.version(),
                        version.isPresent(),
                        version.before(),
                        version.transfer(),
                        version.source(),
                        version.bytes(),
                        version.names(),
                        version.hasOwners(),
                        version.since().toString()))));
        List<String> silent = new ArrayList<>(answers.silent());
        silent.addAll(answers.without());
        return new ReleasesReport(
                versions, silent, List.copyOf(answers.byMember().keySet()));
    }
}
