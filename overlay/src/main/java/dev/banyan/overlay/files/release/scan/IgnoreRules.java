package dev.banyan.overlay.files.release.scan;

import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The rules that exclude files from a send: {@code --exclude} and {@code --include}, and files named {@value #IGNORE_FILE_NAME}, which work like
 * {@code .gitignore}. The options take precedence, then the nearest ignore file. Within each, the last matching pattern
 * wins. Without a matching pattern, version control metadata is left out, and {@linkplain SecretCheck secrets} fail the
 * scan.
 */
final class IgnoreRules implements DirectoryScan.Selection {
    static final String IGNORE_FILE_NAME = ".banyanignore";

    private static final Set<String> VERSION_CONTROL = Set.of(".git", ".hg", ".svn");

    /** Shared by all rules of one scan. */
    private record Checks(
            Path root,
            PatternCheck patterns,
            SecretCheck secrets,
            ScanFindings misnamedIgnoreFiles,
            ScanFindings skippedVersionControl) {}

    /** In reverse order, because the last matching pattern wins. */
    private final List<IgnorePattern> patterns;

    private final String directory;
    private final @Nullable IgnoreRules parentRules;
    private final IgnoreRules optionRules;
    private final Checks checks;

    private IgnoreRules(
            List<IgnorePattern> patterns,
            String directory,
            @Nullable IgnoreRules parentRules,
            @Nullable IgnoreRules optionRules,
            Checks checks) {
        this.patterns = new ArrayList<>(patterns);
        Collections.reverse(this.patterns);
        this.directory = directory;
        this.parentRules = parentRules;
        this.optionRules = optionRules == null ? this : optionRules;
        this.checks = checks;
    }

    /**
     * Creates the outermost rules from the values of {@code --exclude} and {@code --include}.
     *
     * @param root real path of the directory that is sent
     * @param include exceptions to {@code exclude}
     */
    static IgnoreRules of(Path root, List<String> exclude, List<String> include) {
        List<IgnorePattern> patterns = new ArrayList<>();
        exclude.forEach(glob -> IgnorePattern.of(RawNames.ofText(glob)).ifPresent(patterns::add));
        include.forEach(glob -> IgnorePattern.of("!" + RawNames.ofText(glob)).ifPresent(patterns::add));
        Checks checks =
                new Checks(root, new PatternCheck(), new SecretCheck(root), new ScanFindings(), new ScanFindings());
        exclude.forEach(glob -> checks.patterns().checkOption("--exclude", glob, false));
        include.forEach(glob -> checks.patterns().checkOption("--include", glob, true));
        return new IgnoreRules(patterns, "", null, null, checks);
    }

    /**
     * Ends the scan and returns its warnings.
     *
     * @param given the path of the directory as the user wrote it
     * @param excluded raw paths that were not entered or sent
     * @throws StoreException if the scan has included secrets or misnamed ignore files, or a pattern looks mistaken
     */
    List<String> finish(Path given, Set<String> excluded) throws StoreException {
        checks.misnamedIgnoreFiles()
                .failIfAny(
                        given,
                        "these are not read as ignore files",
                        "rename them to " + IGNORE_FILE_NAME + ", or name them with --exclude");
        checks.patterns().finish(given.toAbsolutePath().normalize(), excluded);
        checks.secrets().finish();
        return checks
                .skippedVersionControl()
                .warning("version control metadata is not sent", "--include sends it")
                .stream()
                .toList();
    }

    @Override
    public DirectoryScan.Selection forDirectory(Path entered, String path) throws IOException {
        if (StateDirectoryCheck.isStateDirectory(entered)) {
            String shown = RawNames.printable(path);
            throw path.isEmpty()
                    ? StateDirectoryCheck.refusal(entered, "it is", "")
                    : StateDirectoryCheck.refusal(checks.root(), shown + " is", ", or add --exclude '/" + shown + "'");
        }
        Path file = entered.resolve(IGNORE_FILE_NAME);
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return this;
        }
        List<IgnorePattern> found = new ArrayList<>();
        int lineNumber = 0;
        for (String line : IgnoreFile.lines(file)) {
            lineNumber++;
            if (line.startsWith("#")) {
                continue; // A comment. Not left to IgnorePattern, which also parses options, where "#" is literal.
            }
            String location = RawNames.printable(path.isEmpty() ? IGNORE_FILE_NAME : path + "/" + IGNORE_FILE_NAME)
                    + ":" + lineNumber;
            checks.patterns().checkLine(location, path, line);
            IgnorePattern.of(line).ifPresent(found::add);
        }
        return new IgnoreRules(found, path, this, optionRules, checks);
    }

    @Override
    public boolean includes(String path, boolean isDirectory) {
        return explicitDecision(path, isDirectory).orElseGet(() -> !VERSION_CONTROL.contains(nameOf(path)));
    }

    @Override
    public void onExcluded(String path) {
        if (VERSION_CONTROL.contains(nameOf(path))
                && explicitDecision(path, true).isEmpty()) {
            checks.skippedVersionControl().add(RawNames.printable(path));
        }
    }

    @Override
    public void checkIncludedFile(Path file, String path, int mode) throws IOException {
        if (explicitDecision(path, false).isEmpty()) {
            checks.secrets().check(file, path, mode);
            if (isMisnamed(nameOf(path))) {
                checks.misnamedIgnoreFiles().add(RawNames.printable(path));
            }
        }
    }

    private static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Whether a name is a misspelling of {@value #IGNORE_FILE_NAME}. For example, Notepad appends ".txt", which Explorer hides. */
    private static boolean isMisnamed(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case IGNORE_FILE_NAME -> !name.equals(IGNORE_FILE_NAME);
            case IGNORE_FILE_NAME + ".txt", IGNORE_FILE_NAME + " ", "banyanignore" -> true;
            default -> false;
        };
    }

    /**
     * True if a pattern includes the path, false if one excludes it. Empty if none matches, or if the match is an
     * ignore file's {@code !*} or {@code !dir/*}, which is too broad to override the defaults for secrets and version
     * control metadata.
     */
    private Optional<Boolean> explicitDecision(String path, boolean isDirectory) {
        Optional<IgnorePattern> pattern = optionRules.match(path, isDirectory);
        for (IgnoreRules rules = this; pattern.isEmpty() && rules != null; rules = rules.parentRules) {
            pattern = rules.match(path, isDirectory);
            if (pattern.filter(found -> found.isNegated() && found.isAnyName()).isPresent()) {
                return Optional.empty();
            }
        }
        return pattern.map(IgnorePattern::isNegated);
    }

    private Optional<IgnorePattern> match(String path, boolean isDirectory) {
        String relativePath = directory.isEmpty() ? path : path.substring(directory.length() + 1);
        String nfcPath = patterns.isEmpty() ? relativePath : IgnorePattern.toNfc(relativePath);
        boolean hasTwoForms = !nfcPath.equals(relativePath);
        for (IgnorePattern pattern : patterns) {
            if (pattern.matches(relativePath, isDirectory) || (hasTwoForms && pattern.matches(nfcPath, isDirectory))) {
                return Optional.of(pattern);
            }
        }
        return Optional.empty();
    }
}
