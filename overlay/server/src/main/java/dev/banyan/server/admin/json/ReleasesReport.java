package dev.banyan.server.admin.json;

import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.ReleaseVersion;
import java.util.ArrayList;
import java.util.List;

/**
 * The versions of received directories on all members.
 *
 * @param versions sorted by member and directory
 * @param silent members that did not respond in time, or gave no usable response
 * @param members members that responded, with or without versions
 */
public record ReleasesReport(List<Version> versions, List<String> silent, List<String> members) {
    public ReleasesReport {
        versions = List.copyOf(versions);
        silent = List.copyOf(silent);
        members = List.copyOf(members);
    }

    /**
     * One version on one member.
     *
     * @param name the directory's name
     * @param version the version ID: 64 hexadecimal digits, which can be abbreviated to a prefix
     * @param present whether it is the current version
     * @param before the ID of the version that it replaced; empty for the first
     * @param transfer ID of the transfer that delivered it
     * @param source the node that sent it
     * @param bytes total size of its files
     * @param names number of files, directories and links
     * @param owners whether file owners were preserved
     * @param since when it arrived or, for a previous version, was replaced; ISO 8601 in UTC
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
                .forEach((member, memberVersions) -> memberVersions.forEach(version -> versions.add(new Version(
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
