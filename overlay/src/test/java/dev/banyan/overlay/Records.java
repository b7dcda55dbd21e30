package dev.banyan.overlay;

import java.lang.reflect.RecordComponent;
import java.util.List;

/** Copies records, for tests that vary a value which no setting changes. */
public final class Records {
    private Records() {}

    /** Returns a copy in which the named component has another value. */
    public static <R extends Record> R with(R original, String component, Object value) {
        List<RecordComponent> parts = List.of(original.getClass().getRecordComponents());
        int changed = parts.stream().map(RecordComponent::getName).toList().indexOf(component);
        try {
            Object[] values = new Object[parts.size()];
            for (int i = 0; i < values.length; i++) {
                values[i] = parts.get(i).getAccessor().invoke(original);
            }
            values[changed] = value;
            Class<?>[] types = parts.stream().map(RecordComponent::getType).toArray(Class<?>[]::new);
            @SuppressWarnings("unchecked") // The copy has the class of the original.
            R copy = (R) original.getClass().getConstructor(types).newInstance(values);
            return copy;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }
}
