package dev.banyan.tree.actor;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.cfg.MutableConfigOverride;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * How sealed families of records look in CBOR: every record as an array of its components, every member of a family with its
 * name in front. The cores that define them know nothing of it.
 */
public class RecordModule extends SimpleModule {
    private static final long serialVersionUID = 1;

    private final transient List<Class<?>> arrays;

    /**
     * @param base what the families have in common; the type that is read and written
     * @param kinds all kinds of all families with their names on the wire
     * @param parts other records within them
     * @throws IllegalArgumentException if a family has a kind without a name
     */
    public RecordModule(String name, Class<?> base, List<NamedType> kinds, List<Class<?>> parts) {
        super(name, new Version(1, 0, 0, "", "dev.banyan", name));
        List<Class<?>> named = kinds.stream().<Class<?>>map(NamedType::getType).toList();
        List<Class<?>> families = named.stream()
                .<Class<?>>map(Class::getEnclosingClass)
                .distinct()
                .toList();
        families.stream()
                .flatMap(family -> Arrays.stream(family.getPermittedSubclasses()))
                .filter(kind -> !named.contains(kind))
                .forEach(kind -> {
                    throw new IllegalArgumentException(kind + " has no wire name");
                });
        this.arrays = Stream.concat(parts.stream(), named.stream()).toList();
        setMixInAnnotation(base, Named.class);
        families.forEach(family -> setMixInAnnotation(family, Named.class));
        registerSubtypes(kinds.toArray(NamedType[]::new));
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        arrays.forEach(type -> {
            MutableConfigOverride override = context.configOverride(type);
            override.setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.ARRAY));
            // Components only: a method like isFinal() is no part of a record's state.
            override.setVisibility(
                    JsonAutoDetect.Value.noOverrides().withIsGetterVisibility(JsonAutoDetect.Visibility.NONE));
        });
    }

    /** The name tells the kind; names of classes from the wire are never looked up. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_ARRAY)
    private interface Named {}
}
