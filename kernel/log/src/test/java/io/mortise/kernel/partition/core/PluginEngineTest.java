// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.Objects.requireNonNull;

import io.mortise.spi.storage.AppendLimits;
import io.mortise.spi.storage.CheckableStorage;
import io.mortise.spi.storage.DiskSpace;
import io.mortise.spi.storage.ImmediateReads;
import io.mortise.spi.storage.KeyValueSpace;
import io.mortise.spi.storage.KeyValueSpaces;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.SelfTrimming;
import io.mortise.spi.storage.StorageContext;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.storage.StorageEngineProvider;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

class PluginEngineTest {
    private static final List<Class<?>> ABILITIES =
            List.of(
                    AppendLimits.class,
                    CheckableStorage.class,
                    DiskSpace.class,
                    KeyValueSpaces.class,
                    SelfTrimming.class);

    /** The types that calls into an engine return, and that the engine implements. */
    private static final Set<Class<?>> HANDLES =
            Set.of(
                    LogStorage.class,
                    LogSlice.class,
                    KeyValueSpace.class,
                    KeyValueSpace.Snapshot.class,
                    KeyValueSpace.Cursor.class);

    private final ClassLoader loader = new ClassLoader(getClass().getClassLoader()) {};
    private final ClassLoader callers = Thread.currentThread().getContextClassLoader();
    private final List<String> calls = new ArrayList<>();
    private final List<String> callsWithoutLoader = new ArrayList<>();
    private boolean failing;

    @Test
    void eachMethodIsForwardedWithThePluginsLoader() throws Exception {
        StorageEngine engine = open(ABILITIES);

        callAll(engine, StorageEngine.class);
        for (Class<?> type : ABILITIES) {
            callAll(requireNonNull(PluginEngine.ability(engine, type)), type);
        }

        assertThat(calls)
                .contains("LogStorage.append", "ImmediateReads.readIfReady", "Cursor.next");
        assertThat(callsWithoutLoader)
                .containsOnly("LogSlice.baseOffset", "LogSlice.nextOffset", "LogSlice.sizeInBytes");
    }

    @Test
    void anEngineGainsNoAbility() throws Exception {
        StorageEngine engine = open(List.of());

        assertThat(ABILITIES).allMatch(type -> PluginEngine.ability(engine, type) == null);
    }

    @Test
    void aFailureIsUnchangedAndRestoresTheCallersLoader() throws Exception {
        StorageEngine engine = open(ABILITIES);
        var checkable = requireNonNull(PluginEngine.ability(engine, CheckableStorage.class));
        failing = true;

        assertThatThrownBy(engine::force).isExactlyInstanceOf(IOException.class);
        assertThatThrownBy(checkable::check).isExactlyInstanceOf(IOException.class);
        assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(callers);
    }

    private StorageEngine open(List<Class<?>> abilities) throws IOException {
        var types = new ArrayList<>(abilities);
        types.add(StorageEngine.class);
        var provider =
                new StorageEngineProvider() {
                    @Override
                    public String name() {
                        return "recording";
                    }

                    @Override
                    public StorageEngine open(StorageContext context) {
                        assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(loader);
                        return (StorageEngine) recording(types);
                    }
                };
        return PluginEngine.provider(provider, loader)
                .open((StorageContext) recording(List.of(StorageContext.class)));
    }

    private void callAll(Object target, Class<?> type) throws ReflectiveOperationException {
        for (Method method : type.getDeclaredMethods()) {
            Object[] arguments =
                    Arrays.stream(method.getParameterTypes()).map(PluginEngineTest::zero).toArray();
            Object result = method.invoke(target, arguments);
            assertThat(calls).last().isEqualTo(name(method));
            assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(callers);
            if (HANDLES.contains(method.getReturnType())) {
                callAll(result, method.getReturnType());
            }
            if (method.getReturnType() == LogStorage.class) {
                callAll(result, ImmediateReads.class);
            }
        }
    }

    private Object recording(List<Class<?>> types) {
        return Proxy.newProxyInstance(
                loader, types.toArray(Class<?>[]::new), (_, method, _) -> record(method));
    }

    private @Nullable Object record(Method method) throws IOException {
        if (failing) {
            throw new IOException("the disk has failed");
        }
        calls.add(name(method));
        if (!loader.equals(Thread.currentThread().getContextClassLoader())) {
            callsWithoutLoader.add(name(method));
        }
        Class<?> type = method.getReturnType();
        if (type == LogStorage.class) {
            return recording(List.of(type, ImmediateReads.class));
        }
        return HANDLES.contains(type) ? recording(List.of(type)) : zero(type);
    }

    private static String name(Method method) {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName();
    }

    private static @Nullable Object zero(Class<?> type) {
        return type == void.class ? null : Array.get(Array.newInstance(type, 1), 0);
    }
}
