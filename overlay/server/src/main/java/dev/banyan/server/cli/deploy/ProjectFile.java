package dev.banyan.server.cli.deploy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import dev.banyan.overlay.DeployHook;
import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.deploy.RolloutOption;
import dev.banyan.overlay.node.config.ConfigFile;
import dev.banyan.server.cli.UsageException;
import dev.banyan.server.cli.options.DirectoryArguments;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * The file in an application's repository that holds the application's name, environments and options. An option's key
 * is its name in {@code deploy}. Methods throw {@link ConfigException} if the file is invalid.
 */
record ProjectFile(Path file, Config config) {
    static final String FILE_NAME = "banyan-deploy.conf";

    private static final String ENVIRONMENTS = "environments";
    private static final String HOOKS = "hooks";
    private static final String IMAGES = "images";
    private static final List<String> OPTIONS = Stream.of(
                    Stream.of("where"),
                    Stream.of(RolloutOption.values()).map(option -> option.key).distinct(),
                    Stream.of("shared", "exclude", "include", "executable", "owner", "keep-versions", "timeout"))
            .flatMap(keys -> keys)
            .toList();

    /** The options whose values from the top level, the environment and the command line are combined instead of overridden. */
    private static final List<String> CUMULATIVE = List.of("shared", "exclude", "include", "executable");

    /** The {@code --project} option, and the search for the project file if the option is absent. */
    static final class Locator {
        @Option(
                names = "--project",
                paramLabel = "FILE",
                description = "The file with the application's name, environments and options (default: " + FILE_NAME
                        + " in the working directory or above it in the repository).")
        private @Nullable Path givenFile;

        /** The name from the command line, or else the name in the project file. */
        String name(@Nullable String givenName) {
            return givenName != null
                    ? givenName
                    : find(null)
                            .map(ProjectFile::name)
                            .orElseThrow(() ->
                                    new UsageException("NAME is missing, and there is no " + FILE_NAME + " here"));
        }

        /**
         * Returns the file of {@code --project}, or else searches for one. A file from the search is ignored if {@code
         * name} is not null and differs from the name in the file.
         */
        Optional<ProjectFile> find(@Nullable String name) {
            return givenFile != null
                    ? Optional.of(read(givenFile))
                    : search(Path.of("").toAbsolutePath())
                            .map(ProjectFile::read)
                            .filter(project -> name == null || name.equals(project.name()));
        }
    }

    /**
     * Finds the nearest project file. Other users may write to parent directories, so a file in a parent must be in the
     * same Git repository as {@code directory} and have the same owner.
     */
    static Optional<Path> search(Path directory) {
        // Notepad appends ".txt" and Explorer hides it. Ignoring the file would deploy the files that it excludes.
        Path misnamed = directory.resolve(FILE_NAME + ".txt");
        if (Files.exists(misnamed) && Files.notExists(directory.resolve(FILE_NAME))) {
            throw new UsageException(misnamed + " is not read as a project file; rename it to " + FILE_NAME);
        }
        List<Path> upwards =
                Stream.iterate(directory, Objects::nonNull, Path::getParent).toList();
        long levelsToGitRoot = upwards.stream()
                .takeWhile(one -> !Files.exists(one.resolve(".git")))
                .count();
        return upwards.stream()
                .limit(levelsToGitRoot == upwards.size() ? 1 : levelsToGitRoot + 1)
                .map(one -> one.resolve(FILE_NAME))
                .filter(file ->
                        Files.exists(file) && (directory.equals(file.getParent()) || haveSameOwner(file, directory)))
                .findFirst();
    }

    private static boolean haveSameOwner(Path one, Path other) {
        try {
            return Files.getOwner(one).equals(Files.getOwner(other));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static ProjectFile read(Path file) {
        ProjectFile project =
                new ProjectFile(file.toAbsolutePath(), ConfigFile.parse(file).resolve());
        // These calls only validate the file; their results are not needed.
        project.name();
        project.hooks();
        project.images();
        parseOptions(project.topLevelOptions());
        project.environments().values().forEach(ProjectFile::parseOptions);
        return project;
    }

    String name() {
        String name = config.getString("name");
        // A name with typographic quotes or invisible characters would not match --name, so the file would be skipped.
        if (name.matches("(?s).*[\\p{Pi}\\p{Pf}\\u200B\\xA0].*")) {
            throw new ConfigException.BadValue(
                    config.getValue("name").origin(), "name", "remove its typographic quotes or invisible characters");
        }
        return name;
    }

    /** The path of the content to deploy, resolved against the directory of this file. */
    Optional<Path> path() {
        return Optional.of("path")
                .filter(config::hasPath)
                .map(key -> file.resolveSibling(config.getString(key)).normalize());
    }

    /** The hooks; empty if the file does not mention them. A string is a shell command, and a list is a program with its arguments. */
    Optional<Map<DeployHook, List<String>>> hooks() {
        if (!config.hasPath(HOOKS)) {
            return Optional.empty();
        }
        Config section = config.getConfig(HOOKS);
        Map<DeployHook, List<String>> hooks = new EnumMap<>(DeployHook.class);
        section.root().forEach((key, value) -> {
            try {
                DeployHook hook = DeployHook.ofKey(key);
                boolean isList = value.valueType() == ConfigValueType.LIST;
                if (!isList && section.getString(key).isBlank()) {
                    throw new IllegalArgumentException("the command is empty; remove the key");
                }
                hooks.put(
                        hook, isList ? section.getStringList(key) : List.of("/bin/sh", "-ec", section.getString(key)));
                DeployOptions.defaults().withHooks(hooks); // only validates the hooks
            } catch (IllegalArgumentException e) {
                throw new ConfigException.BadValue(
                        value.origin(), HOOKS + "." + key, String.valueOf(e.getMessage()), e);
            }
        });
        return Optional.of(hooks);
    }

    /** Whether this file has hooks, and its {@code path} is the given absolute, normalized path. */
    boolean hasHooksFor(Path content) {
        return path().equals(Optional.of(content)) && !hooks().orElse(Map.of()).isEmpty();
    }

    /** The images; empty if the file does not mention them. */
    Optional<List<String>> images() {
        if (!config.hasPath(IMAGES)) {
            return Optional.empty();
        }
        ConfigValue value = config.getValue(IMAGES);
        try {
            return Optional.of(ApplicationArguments.normalized(
                    value.valueType() == ConfigValueType.LIST
                            ? config.getStringList(IMAGES)
                            : List.of(config.getString(IMAGES))));
        } catch (IllegalArgumentException e) {
            throw new ConfigException.BadValue(value.origin(), IMAGES, String.valueOf(e.getMessage()), e);
        }
    }

    private Config topLevelOptions() {
        return config.withoutPath("name")
                .withoutPath(HOOKS)
                .withoutPath(IMAGES)
                .withoutPath("path")
                .withoutPath(ENVIRONMENTS);
    }

    private SortedMap<String, Config> environments() {
        SortedMap<String, Config> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        if (config.hasPath(ENVIRONMENTS)) {
            config.getObject(ENVIRONMENTS)
                    .keySet()
                    .forEach(key -> all.put(key, config.getConfig(ConfigUtil.joinPath(ENVIRONMENTS, key))));
        }
        return all;
    }

    /**
     * Sets the options that were not given on the command line, and adds to the {@link #CUMULATIVE} options. The
     * environment's section overrides the top level.
     *
     * @return the environment: the given one, or else the only one in the file; null if there is none
     * @throws UsageException if the file defines environments, and none of them is selected
     */
    @Nullable
    String applyTo(CommandSpec command, @Nullable String givenEnvironment) {
        SortedMap<String, Config> all = environments();
        String environment = givenEnvironment == null && all.size() == 1 ? all.firstKey() : givenEnvironment;
        Config environmentOptions = all.isEmpty()
                ? ConfigFactory.empty()
                : all.get(Objects.requireNonNullElse(environment, "").strip());
        if (environmentOptions == null) {
            throw new UsageException(file + " defines the environments " + String.join(", ", all.keySet())
                    + (givenEnvironment == null
                            ? "; name one with --environment"
                            : ", but not '" + givenEnvironment + "'"));
        }
        Set<String> seenKeys = new HashSet<>();
        for (Config level : List.of(environmentOptions, topLevelOptions())) {
            parseOptions(level).forEach((key, value) -> {
                OptionSpec option = command.findOption(key);
                if (option != null && CUMULATIVE.contains(key)) {
                    option.setValue(Stream.concat(((List<?>) value).stream(), option.<List<?>>getValue().stream())
                            .toList());
                } else if (option != null
                        && seenKeys.add(key)
                        && !command.commandLine().getParseResult().hasMatchedOption(key)) {
                    option.setValue(value);
                }
            });
        }
        return environment;
    }

    /** Converts the values as the command-line parser would, and returns them by option name. */
    private static Map<String, Object> parseOptions(Config options) {
        Map<String, Object> values = new TreeMap<>();
        options.root().forEach((key, value) -> {
            if (key.equals(HOOKS) || key.equals(IMAGES)) {
                throw new ConfigException.BadValue(
                        value.origin(),
                        key,
                        "they belong to the version, which a promotion carries between environments; move them to the top level, and use $BANYAN_ENVIRONMENT in hooks");
            }
            if (!OPTIONS.contains(key)) {
                throw new ConfigException.BadValue(
                        value.origin(),
                        key,
                        "unknown option; the options are " + String.join(", ", OPTIONS)
                                + " and, at the top level, name, path, hooks, images and environments");
            }
            CommandLine parser = new CommandLine(CommandSpec.create())
                    .addMixin("deploy", new DeployArguments())
                    .addMixin("directory", new DirectoryArguments())
                    .setCaseInsensitiveEnumValuesAllowed(true);
            OptionSpec option = parser.getCommandSpec().findOption(key);
            List<String> texts = value.valueType() == ConfigValueType.LIST
                    ? options.getStringList(key)
                    : List.of(
                            option.typeInfo().isBoolean()
                                    ? String.valueOf(options.getBoolean(key))
                                    : options.getString(key));
            try {
                parser.parseArgs(
                        texts.stream().map(text -> "--" + key + "=" + text).toArray(String[]::new));
            } catch (ParameterException e) {
                throw new ConfigException.BadValue(value.origin(), key, String.valueOf(e.getMessage()), e);
            }
            values.put(key, option.getValue());
        });
        return values;
    }
}
