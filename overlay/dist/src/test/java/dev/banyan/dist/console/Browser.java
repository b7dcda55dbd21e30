package dev.banyan.dist.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/** Chromium and its driver as the system has them on the PATH. */
public final class Browser {
    private Browser() {}

    /** Whether both are installed. */
    public static boolean isInstalled() {
        return program("chromium").isPresent() && program("chromedriver").isPresent();
    }

    /** Whether {@link #startTrusting} is available too. */
    public static boolean canTrustCertificates() {
        return isInstalled() && program("certutil").isPresent();
    }

    /** Starts a browser that trusts a CA, given in PEM format. Chromium reads it from the NSS database in its home directory. */
    public static ChromeDriver startTrusting(Path profile, String ca) throws IOException, InterruptedException {
        Path database = Files.createDirectories(profile.resolve(".pki/nssdb"));
        Files.writeString(database.resolve("ca.crt"), ca);
        Process certutil = new ProcessBuilder(
                        "sh",
                        "-ec",
                        "certutil -d sql:. -N --empty-password; certutil -d sql:. -A -n banyan -t C,, -a -i ca.crt")
                .directory(database.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(certutil.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(certutil.waitFor()).as(output).isZero();
        return start(profile);
    }

    private static Optional<Path> program(String name) {
        return Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Starts a headless browser with its profile in the given empty directory. */
    public static ChromeDriver start(Path profile) {
        ChromeOptions options = new ChromeOptions();
        options.setBinary(program("chromium").orElseThrow().toFile());
        options.addArguments(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--window-size=1440,900",
                "--user-data-dir=" + profile);
        if (System.getProperty("user.name").equals("root")) {
            // It refuses to start as root otherwise.
            options.addArguments("--no-sandbox");
        }
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.ALL);
        options.setCapability(ChromeOptions.LOGGING_PREFS, logs);
        return new ChromeDriver(
                new ChromeDriverService.Builder()
                        .withEnvironment(Map.of("HOME", profile.toString()))
                        .usingDriverExecutable(
                                program("chromedriver").orElseThrow().toFile())
                        .build(),
                options);
    }
}
