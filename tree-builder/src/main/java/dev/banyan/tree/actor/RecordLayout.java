package dev.banyan.tree.actor;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reflective access to the components and the constructor of a record class. Cached for each class. Thread-safe. */
final class RecordLayout {
    private static final ClassValue<RecordLayout> LAYOUTS = new ClassValue<>() {
        @Override
        protected RecordLayout computeValue(Class<?> type) {
            return new RecordLayout(type);
        }
    };

    /**
     * The declared type of a value.
     *
     * @param element the type argument of a {@link List} or {@link Optional}; null for other types
     */
    record Shape(Class<?> type, @Nullable Shape element) {
        static Shape of(Type declared) {
            return declared instanceof ParameterizedType generic
                    ? new Shape((Class<?>) generic.getRawType(), of(generic.getActualTypeArguments()[0]))
                    : new Shape((Class<?>) declared, null);
        }
    }

    private final Constructor<?> constructor;
    private final Field[] fields;
    private final Shape[] shapes;

    private RecordLayout(Class<?> type) {
        RecordComponent[] components = type.getRecordComponents();
        if (components == null) {
            throw new IllegalArgumentException(type + " has no wire format");
        }
        Class<?>[] types = new Class<?>[components.length];
        fields = new Field[components.length];
        shapes = new Shape[components.length];
        try {
            for (int i = 0; i < components.length; i++) {
                types[i] = components[i].getType();
                shapes[i] = Shape.of(components[i].getGenericType());
                // Read the field directly, because the JVM would generate a class to invoke the accessor method
                // reflectively.
                fields[i] = type.getDeclaredField(components[i].getName());
                fields[i].setAccessible(true);
            }
            constructor = type.getDeclaredConstructor(types);
            constructor.setAccessible(true);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot access " + type, e);
        }
    }

    static RecordLayout of(Class<?> type) {
        return LAYOUTS.get(type);
    }

    int componentCount() {
        return fields.length;
    }

    Shape shape(int index) {
        return shapes[index];
    }

    String fieldName(int index) {
        return fields[index].getName();
    }

    /** Returns the index of the component with this name; {@link #componentCount} if there is none. */
    int indexOf(String name) {
        int index = 0;
        while (index < fields.length && !fieldName(index).equals(name)) {
            index++;
        }
        return index;
    }

    String componentName(int index) {
        return constructor.getDeclaringClass().getSimpleName() + "." + fieldName(index);
    }

    Object componentValue(Object record, int index) {
        try {
            return fields[index].get(record);
        } catch (IllegalAccessException e) {
            throw new LinkageError("cannot access " + componentName(index), e);
        }
    }

    /** @throws IOException if the record's constructor rejects the values */
    Object create(@Nullable Object[] components) throws IOException {
        try {
            return constructor.newInstance(components);
        } catch (InvocationTargetException e) {
            throw new IOException(
                    "invalid " + constructor.getDeclaringClass().getSimpleName() + ": "
                            + e.getTargetException().getMessage(),
                    e.getTargetException());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot call " + constructor, e);
        }
    }
}
