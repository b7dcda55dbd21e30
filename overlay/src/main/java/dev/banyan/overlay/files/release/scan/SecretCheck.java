package dev.banyan.overlay.files.release.scan;

import dev.banyan.overlay.base.platform.FileModes;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the secrets that a directory probably contains by accident: credential files that Git ignores or that are
 * private only through a parent of the sent directory, private keys that are not world-readable, and Banyan's tokens
 * and backups. Only private (not world-readable) files and those with a name that is typical of secrets are read. Used
 * for one scan, on one thread.
 */
public final class SecretCheck {
    private static final Pattern CREDENTIAL_NAME = Pattern.compile("\\.env\\..*|.*\\.(env|key|p12|pfx|jks|keystore)"
            + "|\\.(envrc|netrc|npmrc|pypirc|pgpass|git-credentials)|id_(rsa|dsa|ecdsa|ed25519)");
    /** Key stores, which are usually public or protected by a password. */
    private static final Pattern KEY_STORE = Pattern.compile(".*\\.(key|p12|pfx|jks|keystore)");

    private static final Pattern SAMPLE = Pattern.compile(".*\\b(example|sample|template|dist)\\b.*");
    private static final Pattern KEY_NAME = Pattern.compile(".*\\.(key|pem)|id_(rsa|dsa|ecdsa|ed25519)");
    private static final Pattern PRIVATE_KEY_HEADER = Pattern.compile("-----BEGIN [A-Z ]*PRIVATE KEY-----");
    private static final Pattern BANYAN_SECRET_NAME = Pattern.compile("(.*[._-])?(token(\\.txt)?|backup)");
    private static final Pattern BANYAN_SECRET =
            Pattern.compile("^banyan-issuer-backup |banyan(-access)?1\\.[\\w-]{40}");
    /** Paths in third-party packages. These are published, so any keys in them are test data. */
    private static final Pattern DEPENDENCY = Pattern.compile("(^|/)(node_modules|vendor|site-packages)/");

    /** The bytes read from a file with a name typical of secrets: enough for a key after its certificate chain. */
    private static final int TYPICAL_NAME_READ_BYTES = 32 * 1024;

    /** The bytes read from any other private file. Small, because every file of a large directory may be private. */
    private static final int OTHER_NAME_READ_BYTES = 512;

    private static final int OTHERS_READ = 04;
    private static final int OTHERS_SEARCH = 01;

    private final Path root;
    private final Path workingTree;
    /** The patterns of each of Git's ignore files, last line first. */
    private final Map<Path, List<IgnorePattern>> gitPatterns = new HashMap<>();

    private final ScanFindings found = new ScanFindings();
    private @Nullable Set<String> trackedPaths;

    /** @param root real path of the directory that is sent */
    SecretCheck(Path root) {
        this.root = root;
        this.workingTree = LinkCheck.workingTreeOf(root);
    }

    /** Whether the content is a short file with a private key in PEM, or with one of Banyan's tokens or backups. Blocking. */
    public static boolean isSecret(SourceContent content) throws StoreException {
        String text = content.sizeBytes() > TYPICAL_NAME_READ_BYTES
                ? ""
                : new String(content.readAll(), StandardCharsets.ISO_8859_1);
        return PRIVATE_KEY_HEADER.matcher(text).find()
                || BANYAN_SECRET.matcher(text).find();
    }

    /** @param path raw path, relative to the root, of a regular file that no pattern includes explicitly */
    void check(Path file, String path, int mode) throws IOException {
        String name = path.substring(path.lastIndexOf('/') + 1);
        boolean isPrivate = mode == FileModes.NONE || (mode & OTHERS_READ) == 0;
        boolean hasCredentialName =
                CREDENTIAL_NAME.matcher(name).matches() && !SAMPLE.matcher(name).matches();
        boolean isKeyName = KEY_NAME.matcher(name).matches();
        boolean hasTypicalName = hasCredentialName
                || isKeyName
                || BANYAN_SECRET_NAME.matcher(name).matches();
        if (!hasTypicalName && !isPrivate) {
            return;
        }
        String head;
        try (InputStream in = Files.newInputStream(file)) {
            head = new String(
                    in.readNBytes(hasTypicalName ? TYPICAL_NAME_READ_BYTES : OTHER_NAME_READ_BYTES),
                    StandardCharsets.ISO_8859_1);
        }
        boolean isKey = isKeyName
                ? PRIVATE_KEY_HEADER.matcher(head).find()
                : PRIVATE_KEY_HEADER.matcher(head).lookingAt();
        if (BANYAN_SECRET.matcher(head).find()) {
            found.add(RawNames.printable(path) + " (a Banyan token or backup)");
        } else if ((hasCredentialName || isKey) && !DEPENDENCY.matcher(path).find()) {
            if (isIgnoredByGit(file)) {
                found.add(RawNames.printable(path) + " (ignored by Git)");
            } else if (isKey && isPrivate) {
                found.add(RawNames.printable(path) + " (a private key)");
            } else if (!isPrivate
                    && (isKey || !KEY_STORE.matcher(name).matches())
                    && isProtectedOnlyAboveRoot(file)
                    && !isTracked(file)) {
                found.add(RawNames.printable(path) + " (private here, but all users of the members could read it)");
            }
        }
    }

    /** Ends the scan, and fails if it has found a secret. */
    void finish() throws StoreException {
        found.failIfAny(
                root,
                "it contains secrets",
                "omit each with --exclude or in " + IgnoreRules.IGNORE_FILE_NAME + ", or send it with --include");
    }

    /** Whether only a directory above the root hides the file from other users. The modes of those directories are not sent. */
    private boolean isProtectedOnlyAboveRoot(Path file) throws IOException {
        for (Path ancestor = file.getParent(); ancestor != null; ancestor = ancestor.getParent()) {
            if ((FileModes.of(ancestor) & OTHERS_SEARCH) == 0) {
                return !ancestor.startsWith(root);
            }
        }
        return false;
    }

    /** Whether Git tracks the file, in which case it is shared on purpose. */
    private boolean isTracked(Path file) throws IOException {
        if (trackedPaths == null) {
            trackedPaths = GitIndex.paths(workingTree.resolve(".git/index"));
        }
        StringJoiner path = new StringJoiner("/");
        workingTree.relativize(file).forEach(part -> path.add(RawNames.of(part)));
        return trackedPaths.contains(path.toString());
    }

    /** Whether Git ignores the file or a parent below the root. The root itself does not count, because Git ignores most build directories. */
    private boolean isIgnoredByGit(Path file) throws IOException {
        for (Path at = file; at != null && !at.equals(root); at = at.getParent()) {
            if (matchesGitPattern(at, !at.equals(file))) {
                return true;
            }
        }
        return false;
    }

    private boolean matchesGitPattern(Path file, boolean isDirectory) throws IOException {
        String path = RawNames.of(file);
        for (Path ancestor = file.getParent(); ancestor != null; ancestor = ancestor.getParent()) {
            List<IgnorePattern> patterns = new ArrayList<>(patterns(ancestor.resolve(".gitignore")));
            if (ancestor.equals(workingTree)) {
                patterns.addAll(patterns(ancestor.resolve(".git/info/exclude")));
            }
            for (IgnorePattern pattern : patterns) {
                if (pattern.matches(path, isDirectory)) {
                    return !pattern.isNegated();
                }
            }
            if (ancestor.equals(workingTree)) {
                break;
            }
            path = RawNames.of(ancestor) + "/" + path;
        }
        return false;
    }

    private List<IgnorePattern> patterns(Path file) throws IOException {
        List<IgnorePattern> patterns = gitPatterns.get(file);
        if (patterns == null) {
            patterns = new ArrayList<>();
            for (String line : Files.isRegularFile(file) ? IgnoreFile.lines(file) : List.<String>of()) {
                if (!line.startsWith("#")) {
                    IgnorePattern.of(line).ifPresent(patterns::add);
                }
            }
            Collections.reverse(patterns);
            gitPatterns.put(file, patterns);
        }
        return patterns;
    }
}
