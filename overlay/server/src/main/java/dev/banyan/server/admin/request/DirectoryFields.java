package dev.banyan.server.admin.request;

import static dev.banyan.server.admin.request.RequestValues.onlyIf;

import dev.banyan.overlay.DirectoryOptions;
import java.util.List;
import java.util.Optional;

/** {@link DirectoryOptions} in a request. Fields with default values are omitted, as older nodes may not know them. */
public record DirectoryFields(
        Optional<List<String>> exclude,
        Optional<List<String>> include,
        Optional<List<String>> executable,
        Optional<Boolean> owners,
        Optional<Integer> keepVersions) {
    static DirectoryFields of(DirectoryOptions options) {
        return new DirectoryFields(
                onlyIf(!options.exclude().isEmpty(), options.exclude()),
                onlyIf(!options.reincluded().isEmpty(), options.reincluded()),
                onlyIf(!options.executable().isEmpty(), options.executable()),
                onlyIf(options.withOwners(), true),
                onlyIf(options.keepVersions() != DirectoryOptions.defaults().keepVersions(), options.keepVersions()));
    }

    DirectoryOptions options() {
        return defaultsWithKeepVersions(keepVersions)
                .withExclude(exclude.orElse(List.of()))
                .withInclude(include.orElse(List.of()))
                .withExecutable(executable.orElse(List.of()))
                .withOwners(owners.orElse(false));
    }

    /** Returns the fields for an upload. Omits the patterns, because the client has already applied them. */
    static DirectoryFields ofUpload(DirectoryOptions options) {
        return of(options.withExclude(List.of()).withInclude(List.of()).withExecutable(List.of()));
    }

    /** Returns the options of an upload. Rejects patterns, because the client must apply them before it uploads. */
    DirectoryOptions uploadOptions() {
        if (exclude.isPresent() || include.isPresent()) {
            throw new BadRequestException(
                    "the fields 'exclude' and 'include' do not apply to an upload; omit those files from it");
        }
        if (executable.isPresent()) {
            throw new BadRequestException("the field 'executable' does not apply to an upload; set the modes in it");
        }
        return options();
    }

    static DirectoryOptions defaultsWithKeepVersions(Optional<Integer> versions) {
        try {
            return versions.map(DirectoryOptions.defaults()::withKeepVersions).orElse(DirectoryOptions.defaults());
        } catch (IllegalArgumentException e) {
            throw new BadRequestException("the field 'keepVersions' must be an integer from 0 to "
                    + DirectoryOptions.KEEP_VERSIONS_MAX + ", was '" + versions.orElseThrow() + "'");
        }
    }
}
