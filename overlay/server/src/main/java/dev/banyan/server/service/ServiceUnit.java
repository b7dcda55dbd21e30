package dev.banyan.server.service;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The systemd unit {@code banyan.service}.
 *
 * @param user the name or ID of the user that runs the node
 * @param isEnabled whether it starts at boot
 */
public record ServiceUnit(String user, boolean isEnabled) {
    private static final Pattern CONFIG_OPTION = Pattern.compile(" --config[ =](/\\S+)");

    /** Returns the unit if its command line names this configuration file, even if the unit is stopped. Blocks. */
    public static Optional<ServiceUnit> of(Path config) {
        try {
            return Systemd.isRunning()
                    ? parse(
                            Systemd.run(List.of(
                                    "systemctl", "show", "--property=ExecStart,User,UnitFileState", "banyan.service")),
                            config)
                    : Optional.empty();
        } catch (IOException unknown) {
            return Optional.empty();
        }
    }

    private static Optional<ServiceUnit> parse(String properties, Path config) throws IOException {
        Matcher configOption = CONFIG_OPTION.matcher(property(properties, "ExecStart"));
        if (!configOption.find() || !Files.isSameFile(Path.of(configOption.group(1)), config)) {
            return Optional.empty();
        }
        String user = property(properties, "User");
        // A state not listed below counts as enabled: "static", for example, means that another unit starts this one.
        boolean isDisabled = property(properties, "UnitFileState").matches("disabled|linked|.*-runtime");
        return Optional.of(new ServiceUnit(user.isEmpty() ? "root" : user, !isDisabled));
    }

    private static String property(String properties, String name) {
        return properties
                .lines()
                .filter(line -> line.startsWith(name + "="))
                .map(line -> line.substring(name.length() + 1))
                .findFirst()
                .orElse("");
    }
}
