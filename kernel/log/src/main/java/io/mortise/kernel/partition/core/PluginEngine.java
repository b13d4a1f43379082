// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.partition.core;

import io.mortise.spi.Durability;
import io.mortise.spi.LogId;
import io.mortise.spi.storage.AppendLimits;
import io.mortise.spi.storage.DiskSpace;
import io.mortise.spi.storage.ImmediateReads;
import io.mortise.spi.storage.KeyValueSpace;
import io.mortise.spi.storage.LogConfig;
import io.mortise.spi.storage.LogExtent;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageContext;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.storage.StorageEngineProvider;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;

/**
 * Calls a storage engine with its plugin's class loader as the thread's context class loader, where
 * libraries look for services and resources. The calling threads belong to the kernel and to other
 * plugins, so the loader is set for each call and restored afterwards.
 *
 * <p>The methods that appends and reads call are written out, so that an append allocates nothing.
 * An instance implements none of an engine's optional interfaces: use {@link #ability} for them.
 */
public final class PluginEngine implements StorageEngine {
    private final StorageEngine engine;
    private final ClassLoader loader;

    private PluginEngine(StorageEngine engine, ClassLoader loader) {
        this.engine = engine;
        this.loader = loader;
    }

    /** Returns a provider whose engines are opened and called with the given loader. */
    public static StorageEngineProvider provider(
            StorageEngineProvider provider, ClassLoader loader) {
        return new Provider(provider.name(), provider, loader);
    }

    /** Returns an optional interface of any engine, or null if the engine does not implement it. */
    public static <T> @Nullable T ability(StorageEngine engine, Class<T> type) {
        if (engine instanceof PluginEngine plugin) {
            return type.isInstance(plugin.engine) ? type.cast(plugin.wrapAbility(type)) : null;
        }
        return type.isInstance(engine) ? type.cast(engine) : null;
    }

    private Object wrapAbility(Class<?> type) {
        if (type == AppendLimits.class) {
            return new Limits((AppendLimits) engine);
        }
        if (type == DiskSpace.class) {
            return new Space((DiskSpace) engine);
        }
        return proxy(type, engine);
    }

    private Object proxy(Class<?> type, Object target) {
        return Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, new Handler(target));
    }

    /** Sets the calling thread's context class loader, and returns the previous one. */
    private static @Nullable ClassLoader swap(@Nullable ClassLoader next) {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(next);
        return previous;
    }

    @Override
    public Set<Durability> durabilities() {
        ClassLoader previous = swap(loader);
        try {
            return engine.durabilities();
        } finally {
            swap(previous);
        }
    }

    @Override
    public List<LogId> logs() throws IOException {
        ClassLoader previous = swap(loader);
        try {
            return engine.logs();
        } finally {
            swap(previous);
        }
    }

    @Override
    public LogStorage openLog(LogId id, int leaderEpoch, LogConfig config) throws IOException {
        ClassLoader previous = swap(loader);
        try {
            LogStorage log = engine.openLog(id, leaderEpoch, config);
            return log instanceof ImmediateReads reads
                    ? new ImmediateLog(log, reads)
                    : new Log(log);
        } finally {
            swap(previous);
        }
    }

    @Override
    public void deleteLog(LogId id) throws IOException {
        ClassLoader previous = swap(loader);
        try {
            engine.deleteLog(id);
        } finally {
            swap(previous);
        }
    }

    @Override
    public void flush() throws IOException {
        ClassLoader previous = swap(loader);
        try {
            engine.flush();
        } finally {
            swap(previous);
        }
    }

    @Override
    public void force() throws IOException {
        ClassLoader previous = swap(loader);
        try {
            engine.force();
        } finally {
            swap(previous);
        }
    }

    @Override
    public void close() throws IOException {
        ClassLoader previous = swap(loader);
        try {
            engine.close();
        } finally {
            swap(previous);
        }
    }

    private record Provider(String name, StorageEngineProvider provider, ClassLoader loader)
            implements StorageEngineProvider {
        @Override
        public StorageEngine open(StorageContext context) throws IOException {
            ClassLoader previous = swap(loader);
            try {
                return new PluginEngine(provider.open(context), loader);
            } finally {
                swap(previous);
            }
        }
    }

    private class Log implements LogStorage {
        private final LogStorage log;

        Log(LogStorage log) {
            this.log = log;
        }

        @Override
        public void append(int leaderEpoch, long baseOffset, long endOffset, ByteBuffer batches)
                throws IOException {
            ClassLoader previous = swap(loader);
            try {
                log.append(leaderEpoch, baseOffset, endOffset, batches);
            } finally {
                swap(previous);
            }
        }

        @Override
        public LogSlice read(long offset, long limit, int maxBytes) throws IOException {
            ClassLoader previous = swap(loader);
            try {
                return new Slice(log.read(offset, limit, maxBytes));
            } finally {
                swap(previous);
            }
        }

        @Override
        public long startOffset() {
            ClassLoader previous = swap(loader);
            try {
                return log.startOffset();
            } finally {
                swap(previous);
            }
        }

        @Override
        public long endOffset() {
            ClassLoader previous = swap(loader);
            try {
                return log.endOffset();
            } finally {
                swap(previous);
            }
        }

        @Override
        public List<LogExtent> extents() {
            ClassLoader previous = swap(loader);
            try {
                return log.extents();
            } finally {
                swap(previous);
            }
        }

        @Override
        public void configure(LogConfig config) throws IOException {
            ClassLoader previous = swap(loader);
            try {
                log.configure(config);
            } finally {
                swap(previous);
            }
        }

        @Override
        public void truncate(long offset) throws IOException {
            ClassLoader previous = swap(loader);
            try {
                log.truncate(offset);
            } finally {
                swap(previous);
            }
        }

        @Override
        public void advanceStart(long offset) throws IOException {
            ClassLoader previous = swap(loader);
            try {
                log.advanceStart(offset);
            } finally {
                swap(previous);
            }
        }

        @Override
        public void replace(long from, long to, List<ByteBuffer> batches) throws IOException {
            ClassLoader previous = swap(loader);
            try {
                log.replace(from, to, batches);
            } finally {
                swap(previous);
            }
        }

        @Override
        public void close() throws IOException {
            ClassLoader previous = swap(loader);
            try {
                log.close();
            } finally {
                swap(previous);
            }
        }
    }

    private final class ImmediateLog extends Log implements ImmediateReads {
        private final ImmediateReads reads;

        ImmediateLog(LogStorage log, ImmediateReads reads) {
            super(log);
            this.reads = reads;
        }

        @Override
        public @Nullable LogSlice readIfReady(long offset, long limit, int maxBytes) {
            ClassLoader previous = swap(loader);
            try {
                LogSlice slice = reads.readIfReady(offset, limit, maxBytes);
                return slice == null ? null : new Slice(slice);
            } finally {
                swap(previous);
            }
        }
    }

    /** Sets the loader for the two methods of a slice that may reach a library. */
    private final class Slice implements LogSlice {
        private final LogSlice slice;

        Slice(LogSlice slice) {
            this.slice = slice;
        }

        @Override
        public long baseOffset() {
            return slice.baseOffset();
        }

        @Override
        public long nextOffset() {
            return slice.nextOffset();
        }

        @Override
        public int sizeInBytes() {
            return slice.sizeInBytes();
        }

        @Override
        public List<Part> parts() {
            ClassLoader previous = swap(loader);
            try {
                return slice.parts();
            } finally {
                swap(previous);
            }
        }

        @Override
        public void close() {
            ClassLoader previous = swap(loader);
            try {
                slice.close();
            } finally {
                swap(previous);
            }
        }
    }

    private final class Limits implements AppendLimits {
        private final AppendLimits limits;

        Limits(AppendLimits limits) {
            this.limits = limits;
        }

        @Override
        public void enforceBeforeAppend() {
            ClassLoader previous = swap(loader);
            try {
                limits.enforceBeforeAppend();
            } finally {
                swap(previous);
            }
        }

        @Override
        public @Nullable String refusal(int batchBytes, long pendingBytes) {
            ClassLoader previous = swap(loader);
            try {
                return limits.refusal(batchBytes, pendingBytes);
            } finally {
                swap(previous);
            }
        }
    }

    private final class Space implements DiskSpace {
        private final DiskSpace space;

        Space(DiskSpace space) {
            this.space = space;
        }

        @Override
        public long bytesAboveReserve() throws IOException {
            ClassLoader previous = swap(loader);
            try {
                return space.bytesAboveReserve();
            } finally {
                swap(previous);
            }
        }
    }

    /** Serves the other optional interfaces, and the key-value spaces that they return. */
    private final class Handler implements InvocationHandler {
        private final Object target;

        Handler(Object target) {
            this.target = target;
        }

        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
                throws Throwable {
            if (arguments != null && method.getName().equals("equals")) {
                return arguments[0] instanceof Proxy other
                        && equals(Proxy.getInvocationHandler(other));
            }
            ClassLoader previous = swap(loader);
            try {
                Object result = method.invoke(target, arguments);
                Class<?> type = method.getReturnType();
                boolean isHandle =
                        type == KeyValueSpace.class
                                || type == KeyValueSpace.Snapshot.class
                                || type == KeyValueSpace.Cursor.class;
                return isHandle ? proxy(type, result) : result;
            } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
            } finally {
                swap(previous);
            }
        }
    }
}
