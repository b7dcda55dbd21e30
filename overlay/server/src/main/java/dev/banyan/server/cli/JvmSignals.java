package dev.banyan.server.cli;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;

/**
 * The signals of this process. Java has no standard API for them, so this class uses {@code sun.misc.Signal}, which the module
 * {@code jdk.unsupported} exports. It does so by reflection, because the compiler's warning about that class cannot be suppressed.
 */
public final class JvmSignals implements Signals {
    private static final List<String> NAMES = List.of("INT", "TERM", "HUP");

    @Override
    public void redirect(Receiver receiver) {
        for (String name : NAMES) {
            try {
                installHandler(name, receiver);
            } catch (InvocationTargetException e) {
                // Skip a signal that cannot be handled: Windows has no SIGHUP, and -Xrs leaves signals to the operating
                // system. A signal without a handler terminates the process.
                if (!(e.getCause() instanceof IllegalArgumentException)) {
                    throw new IllegalStateException("cannot handle SIG" + name, e);
                }
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot handle signals without the module jdk.unsupported", e);
            }
        }
    }

    private static void installHandler(String name, Receiver receiver) throws ReflectiveOperationException {
        Class<?> signalType = Class.forName("sun.misc.Signal");
        Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
        Object signal = signalType.getConstructor(String.class).newInstance(name);
        int number = (int) signalType.getMethod("getNumber").invoke(signal);
        InvocationHandler onSignal = (_, method, arguments) -> {
            if (method.getDeclaringClass() == Object.class) {
                return method.invoke(receiver, arguments);
            }
            receiver.received("SIG" + name, number);
            return null;
        };
        Object handler =
                Proxy.newProxyInstance(JvmSignals.class.getClassLoader(), new Class<?>[] {handlerType}, onSignal);
        signalType.getMethod("handle", signalType, handlerType).invoke(null, signal, handler);
    }

    @Override
    public void halt(int exitCode) {
        Runtime.getRuntime().halt(exitCode);
    }
}
