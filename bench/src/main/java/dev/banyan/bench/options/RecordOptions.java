package dev.banyan.bench.options;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/**
 * Binds a record to the command line, which picocli cannot do by itself. The record has a {@link Command} annotation
 * with its name and help, an {@link Option} annotation on each component, and a constructor that validates the values.
 * An absent option without a default becomes false, an empty list, an empty optional or null, according to its type.
 *
 * <p>An option's label is {@code N} unless it declares another. The labels {@code SIZE}, {@code BYTES} and {@code TIME} also select
 * the syntax of the value, so that it is the same in all benchmarks. A string, or an option with its own converter, is exempt.
 */
public final class RecordOptions<O> {
    /** Picocli's value of {@link Option#defaultValue} if the annotation gives none. */
    private static final String NO_DEFAULT = "__no_default_value__";

    private static final Map<Class<?>, Object> VALUE_IF_ABSENT =
            Map.of(boolean.class, false, List.class, List.of(), Optional.class, Optional.empty());

    private static final Map<String, ITypeConverter<?>> CONVERTERS = Map.of(
            "SIZE", new FileSizeConverter(), "BYTES", new MessageSizeConverter(), "TIME", new SecondsConverter());

    private final Class<O> type;
    private final List<OptionSpec> options;

    public RecordOptions(Class<O> type) {
        this.type = type;
        this.options =
                Stream.of(type.getRecordComponents()).map(RecordOptions::option).toList();
    }

    /** Returns the name, help and options, as the value for a command's {@link picocli.CommandLine.Mixin} field. */
    public CommandSpec mixin() {
        Command command = type.getAnnotation(Command.class);
        CommandSpec spec = CommandSpec.create().name(command.name());
        spec.usageMessage().description(command.description()).footer(command.footer());
        options.forEach(spec::addOption);
        return spec;
    }

    /**
     * Creates the record from the parsed command line.
     *
     * @throws IllegalArgumentException if the record's constructor rejects a value
     */
    public O parsed() {
        Class<?>[] types = Stream.of(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        try {
            return type.getConstructor(types)
                    .newInstance(options.stream()
                            .map(option -> option.<Object>getValue())
                            .toArray());
        } catch (ReflectiveOperationException e) {
            throw e.getCause() instanceof RuntimeException rejected ? rejected : new IllegalStateException(e);
        }
    }

    private static OptionSpec option(RecordComponent component) {
        Option declared = component.getAccessor().getAnnotation(Option.class);
        String label = declared.paramLabel().isEmpty() ? "N" : declared.paramLabel();
        OptionSpec.Builder option = OptionSpec.builder(declared.names())
                .paramLabel(label)
                .description(declared.description())
                .splitRegex(declared.split())
                .type(component.getType())
                .initialValue(VALUE_IF_ABSENT.get(component.getType()));
        if (declared.converter().length > 0) {
            option.converters(create(declared.converter()[0]));
        } else if (CONVERTERS.containsKey(label) && component.getType() != String.class) {
            option.converters(CONVERTERS.get(label));
        }
        if (component.getGenericType() instanceof ParameterizedType generic) {
            option.auxiliaryTypes((Class<?>) generic.getActualTypeArguments()[0]);
        }
        if (!declared.defaultValue().equals(NO_DEFAULT)) {
            option.defaultValue(declared.defaultValue());
        }
        // Skip the default of completionCandidates, which is a private placeholder class nested in CommandLine.
        if (declared.completionCandidates().getEnclosingClass() != CommandLine.class) {
            option.completionCandidates(create(declared.completionCandidates()));
        }
        return option.build();
    }

    private static <T> T create(Class<T> helper) {
        try {
            return helper.getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
