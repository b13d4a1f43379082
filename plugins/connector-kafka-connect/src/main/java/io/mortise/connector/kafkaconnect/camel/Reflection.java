// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.kafkaconnect.camel;

import io.mortise.connector.kafkaconnect.plugin.ConnectPlugin;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.IntStream;

/** Calls the classes of an installed plugin, against which this bundle is not compiled. */
final class Reflection {
    private Reflection() {}

    /** Implements all methods of an interface, which return nothing. */
    interface Handler extends Methods {
        void handle(Object[] arguments) throws Exception;

        @Override
        default @Nullable Object invoke(String method, Object[] arguments) throws Exception {
            handle(arguments);
            return null;
        }
    }

    /** Implements the methods of an interface by their names. */
    interface Methods {
        @Nullable Object invoke(String method, Object[] arguments) throws Exception;
    }

    static Class<?> type(ConnectPlugin plugin, String name) {
        return Objects.requireNonNull(plugin.find(name), name);
    }

    /** Like {@link #call}, for a method that never returns null. */
    static Object get(Object target, String name, @Nullable Object... arguments) throws Exception {
        return Objects.requireNonNull(call(target, name, arguments), name);
    }

    /**
     * Calls the public method that accepts the arguments. A class stands for its static methods.
     */
    static @Nullable Object call(Object target, String name, @Nullable Object... arguments)
            throws Exception {
        Class<?> type = target instanceof Class<?> given ? given : target.getClass();
        Method method =
                Arrays.stream(type.getMethods())
                        .filter(it -> it.getName().equals(name) && accepts(it, arguments))
                        .findFirst()
                        .orElseThrow(() -> new NoSuchMethodError(type.getName() + "." + name));
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException failed) {
            if (failed.getCause() instanceof Error error) {
                throw error;
            }
            throw failed.getCause() instanceof Exception cause ? cause : failed;
        }
    }

    private static boolean accepts(Method method, @Nullable Object[] arguments) {
        MethodType boxed = MethodType.methodType(void.class, method.getParameterTypes()).wrap();
        return boxed.parameterCount() == arguments.length
                && IntStream.range(0, arguments.length)
                        .allMatch(
                                i ->
                                        arguments[i] == null
                                                || boxed.parameterType(i).isInstance(arguments[i]));
    }

    @SuppressWarnings("ReferenceEquality") // a proxy equals only itself
    static Object implement(Class<?> type, Methods methods) {
        return Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) ->
                        switch (method.getName()) {
                            case "equals" -> arguments[0] == proxy;
                            case "hashCode" -> System.identityHashCode(proxy);
                            case "toString" -> type.getSimpleName();
                            default -> methods.invoke(method.getName(), arguments);
                        });
    }
}
