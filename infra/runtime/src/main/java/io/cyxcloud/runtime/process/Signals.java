package io.cyxcloud.runtime.process;

import java.lang.reflect.Proxy;

/**
 * Handles operating system signals. It uses {@code sun.misc.Signal} by reflection, because javac
 * warns about direct use and there is no alternative.
 */
public final class Signals {
    private static final String SIGNAL = "sun.misc.Signal";
    private static final String HANDLER = "sun.misc.SignalHandler";

    private Signals() {}

    /**
     * Runs {@code stop} on a separate thread on SIGINT or SIGTERM. A second signal kills this
     * process immediately.
     */
    public static void onStop(Runnable stop) {
        Object handler;
        try {
            Class<?> handlerType = Class.forName(HANDLER);
            var first = new java.util.concurrent.atomic.AtomicBoolean(true);
            handler =
                    Proxy.newProxyInstance(
                            handlerType.getClassLoader(),
                            new Class<?>[] {handlerType},
                            (proxy, method, arguments) -> {
                                if (!method.getName().equals("handle")) {
                                    return method.invoke(stop, arguments);
                                }
                                if (first.getAndSet(false)) {
                                    stop.run();
                                } else {
                                    Runtime.getRuntime().halt(130);
                                }
                                return null;
                            });
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
        handle("INT", handler);
        handle("TERM", handler);
    }

    private static void handle(String name, Object handler) {
        try {
            Class<?> signal = Class.forName(SIGNAL);
            signal.getMethod("handle", signal, Class.forName(HANDLER))
                    .invoke(null, signal.getConstructor(String.class).newInstance(name), handler);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
