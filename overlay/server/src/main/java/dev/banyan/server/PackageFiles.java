package dev.banyan.server;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.group.status.BuildVersion;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.help.CompletionScript;
import dev.banyan.server.cli.help.ManualPage;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import org.apache.commons.compress.compressors.gzip.GzipCompressorOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipParameters;
import picocli.CommandLine;

/**
 * Generates the files that packages ship besides the jars: the manual page, the bash completion script, the Debian changelog
 * and the build ID. Maven runs it.
 */
public final class PackageFiles {
    private static final int BUILD_ID_BYTES = 8;

    private PackageFiles() {}

    /** Takes the output directory, the release time (ISO 8601) and the maintainer as {@code NAME <ADDRESS>}. */
    public static void main(String[] args) throws IOException {
        Path directory = Files.createDirectories(Path.of(args[0]));
        CommandLine commandLine = Main.commandLine(Console.silent(), new Main());
        // Strip the shebang line, because the script is sourced, not executed.
        Files.writeString(
                directory.resolve("banyan"), CompletionScript.of(commandLine).replaceFirst("^#!.*\n", ""));
        compress(directory.resolve("banyan.1.gz"), ManualPage.of(commandLine, BuildVersion.get()));
        compress(directory.resolve("changelog.gz"), changelog(Instant.parse(args[1]), args[2]));
        Files.writeString(directory.resolve("build"), buildId(System.getProperty("java.class.path")) + "\n");
    }

    private static String changelog(Instant released, String maintainer) {
        return """
                banyan (%s) stable; urgency=medium

                  * See CHANGELOG.md in this directory.

                 -- %s  %s
                """.formatted(
                        BuildVersion.debianVersion(),
                        maintainer,
                        DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss Z", Locale.ROOT)
                                .format(released.atOffset(ZoneOffset.UTC)));
    }

    private static void compress(Path file, String text) throws IOException {
        // Debian policy requires maximum compression, and lintian checks the header for it.
        GzipParameters best = new GzipParameters();
        best.setCompressionLevel(Deflater.BEST_COMPRESSION);
        try (OutputStream out = new GzipCompressorOutputStream(Files.newOutputStream(file), best)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Returns a digest of all classes and resources. The launcher names its class data sharing archive after it. */
    private static String buildId(String classPath) throws IOException {
        MessageDigest digest = Sha256.create();
        try (OutputStream out = new DigestOutputStream(OutputStream.nullOutputStream(), digest)) {
            for (String entry : classPath.split(File.pathSeparator, -1)) {
                try (Stream<Path> files = Files.walk(Path.of(entry))) {
                    for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                        Files.copy(file, out);
                    }
                }
            }
        }
        return HexFormat.of().formatHex(digest.digest(), 0, BUILD_ID_BYTES);
    }
}
