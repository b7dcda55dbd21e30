package dev.banyan.overlay;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/** Lets a fake of a large interface declare only the methods that its tests need. */
public final class PartialFake {
    private PartialFake() {}

    /** Forwards each call to the fake's public method with the same signature. Any other abstract method throws. */
    public static <T> T of(Class<T> type, Object fake) {
        InvocationHandler forward = (proxy, method, arguments) -> {
            try {
                Method own = fake.getClass().getMethod(method.getName(), method.getParameterTypes());
                own.setAccessible(true);
                return own.invoke(fake, arguments);
            } catch (NoSuchMethodException e) {
                if (method.isDefault()) {
                    return InvocationHandler.invokeDefault(proxy, method, arguments);
                }
                throw new UnsupportedOperationException(fake.getClass().getName() + " lacks " + method, e);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, forward));
    }
}
