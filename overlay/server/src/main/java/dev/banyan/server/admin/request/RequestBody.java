package dev.banyan.server.admin.request;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a record as a request body. Its components are JSON fields of the public API, and must not be renamed.
 *
 * <ul>
 *   <li>An empty {@code Optional} is an absent field. A new field must be an {@code Optional} that is set only
 *       when the request needs it, because earlier releases reject unknown fields.
 *   <li>A {@code boolean} or {@code List} is always written, and is false or empty if the field is absent.
 *   <li>A nested record is a group of fields in the same JSON object. A record in a list is an object of its own.
 *   <li>Any other component is a required field.
 * </ul>
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@interface RequestBody {
    /** Describes a valid body. Appended to error messages. */
    String usage();

    /** Whether a request without a body is equivalent to an empty object. */
    boolean optional() default false;

    /** The maximum length of each list. */
    int elementsMax() default Integer.MAX_VALUE;

    /** The maximum number of JSON values at all levels, which bounds the memory of the parsed body. */
    int valuesMax() default 150_000;
}
