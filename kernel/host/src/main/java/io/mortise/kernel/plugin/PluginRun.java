// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.plugin.PluginActivator.ActivePlugin;
import io.mortise.kernel.plugin.PluginActivator.Predecessor;
import io.mortise.kernel.runtime.CallFailures;
import io.mortise.kernel.runtime.DisposableThreads;
import io.mortise.kernel.runtime.PluginResources;
import io.mortise.kernel.runtime.PluginUse;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.plugin.PluginConfig;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.BindException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** One run of one version of a plugin, from its start until its resources are released. */
final class PluginRun {
    private static final Logger LOG = LoggerFactory.getLogger(PluginRun.class);
    private static final long THREADS_END_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long HANDOVER_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int MAX_CAUSES = 20;

    private final PluginUnit unit;
    private final List<ActivePlugin> active = new CopyOnWriteArrayList<>();
    private final long callNanos;
    private final PluginResources resources;
    private final CallFailures calls;
    private @Nullable PluginScope scope;

    /** Set if the start failed or timed out. A provider that starts later is stopped at once. */
    private volatile boolean givenUp;

    private PluginRun(PluginUnit unit, PluginScope scope, long callNanos) {
        this.unit = unit;
        this.scope = scope;
        this.callNanos = callNanos;
        this.calls = scope.calls();
        this.resources =
                unit.unloads() ? PluginResources.open(scope.loader()) : PluginResources.NONE;
    }

    /** Starts one provider. */
    interface Starter {
        <P> ActivePlugin start(PluginActivator<P> activator, PluginScope scope, P provider)
                throws Exception;
    }

    /**
     * Returns the starter of a run that serves.
     *
     * @param previous the run that it is to replace while both run, or null
     */
    static Starter beside(@Nullable PluginRun previous) {
        Predecessor predecessor = previous == null ? null : previous.asPredecessor();
        return new Starter() {
            @Override
            public <P> ActivePlugin start(
                    PluginActivator<P> activator, PluginScope scope, P provider) throws Exception {
                return predecessor == null
                        ? activator.start(scope, provider)
                        : activator.startBeside(scope, provider, predecessor);
            }
        };
    }

    /**
     * Starts every provider of the unit.
     *
     * @param callNanos the timeout for the start, and for the stop in addition to the drain time
     * @param onDefect called before a failure is thrown, if the plugin's own code is its cause
     * @throws RefusedException if the start fails; the message names the plugin, the problem and
     *     the remedy, and the providers already started are stopped
     */
    static PluginRun start(
            PluginUnit unit,
            PluginConfig config,
            Map<String, PluginActivator<?>> activators,
            long callNanos,
            Starter starter,
            Runnable onDefect) {
        ClassLoader loader = unit.open();
        var scope = new PluginScope(unit.descriptor(), config, loader);
        var run = new PluginRun(unit, scope, callNanos);
        try {
            DisposableThreads.call(
                    "mortise-start-" + unit.descriptor().id(),
                    loader,
                    callNanos,
                    () -> {
                        run.startAll(scope, activators, starter);
                        return true;
                    });
            return run;
        } catch (Throwable failed) {
            run.givenUp = true;
            RefusedException told = toRefusal(unit.descriptor(), failed, callNanos);
            run.stop(0);
            if (isDefect(failed)) {
                onDefect.run();
            }
            throw told;
        }
    }

    /**
     * Returns false for the exceptions that report a port or a setting, and for a start that has
     * not returned and may still use the plugin's files.
     */
    private static boolean isDefect(Throwable failed) {
        return Stream.iterate(failed, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .noneMatch(
                        it ->
                                it instanceof RefusedException
                                        || it instanceof IllegalArgumentException
                                        || it instanceof BindException
                                        || it instanceof TimeoutException);
    }

    boolean ready() {
        for (ActivePlugin plugin : active) {
            if (!plugin.ready()) {
                return false;
            }
        }
        return true;
    }

    boolean hasStaleKeys() {
        return active.stream().anyMatch(ActivePlugin::hasStaleKeys);
    }

    /** Returns true if the run has served a caller, and does not fail by its own error. */
    boolean isServing() {
        return usages().anyMatch(PluginUse::hasServed) && defect() == null;
    }

    /** Returns the error with which the run fails its callers within a time, or null. Blocks. */
    @Nullable String awaitDefect(long nanos) {
        for (long left = nanos; left > 0 && defect() == null; left -= POLL_NANOS) {
            LockSupport.parkNanos(this, POLL_NANOS);
        }
        return defect();
    }

    private @Nullable String defect() {
        return usages().map(PluginUse::defect).filter(Objects::nonNull).findFirst().orElse(null);
    }

    private Stream<PluginUse> usages() {
        return active.stream().map(it -> Objects.<PluginUse>requireNonNullElse(it.usage(), calls));
    }

    /** Returns null unless the run has one provider, which can hand over its connections. */
    @Nullable Predecessor asPredecessor() {
        List<ActivePlugin> providers = List.copyOf(active);
        return providers.size() == 1 ? providers.getFirst().asPredecessor() : null;
    }

    /**
     * Moves the connections to a run that was started beside this one. Returns null if the plugin
     * does not support that.
     *
     * @throws RefusedException if that fails. This run keeps serving, and the successor must be
     *     stopped
     */
    @Nullable HandoverResult handOver(PluginRun successor) {
        Predecessor predecessor = asPredecessor();
        if (predecessor == null) {
            return null;
        }
        try {
            HandoverResult result =
                    DisposableThreads.call(
                            "mortise-upgrade-" + unit.descriptor().id(),
                            requireNonNull(successor.scope).loader(),
                            HANDOVER_NANOS,
                            () -> predecessor.handOver(successor.active.getFirst()));
            resources.passThreadHandlesTo(successor.resources);
            return result;
        } catch (Exception | Error failed) {
            successor.resources.passThreadHandlesTo(resources);
            String cause;
            if (failed instanceof RefusedException refused) {
                cause = refused.refusal().message();
            } else {
                LOG.error(
                        "{} failed to hand over its connections",
                        unit.descriptor().title(),
                        failed);
                cause = failed.toString();
            }
            throw new RefusedException(
                    Reason.INTERNAL_ERROR,
                    successor.unit.descriptor().title() + " did not take over: " + cause);
        }
    }

    PluginUnit unit() {
        return unit;
    }

    /**
     * Stops the providers, waits for the plugin's threads and releases its classes. Called once.
     *
     * @return the class loader, which should now be collectable, and any problems
     */
    Ended stop(long drainNanos) {
        PluginScope ending = requireNonNull(scope);
        var faults = new CopyOnWriteArrayList<String>();
        try {
            DisposableThreads.call(
                    "mortise-stop-" + unit.descriptor().id(),
                    ending.loader(),
                    drainNanos + callNanos,
                    () -> {
                        stopAll(drainNanos, faults);
                        if (unit.unloads()) {
                            JdbcDrivers.deregister(ending.loader(), unit.descriptor().title());
                        }
                        return true;
                    });
        } catch (TimeoutException stuck) {
            faults.add(
                    "its stop did not return within %d s: it is in %s"
                            .formatted(seconds(drainNanos + callNanos), stuck.getMessage()));
        } catch (Exception bug) {
            throw new IllegalStateException(bug);
        }
        // First, because the handles may be confined to the scheduler that the scope closes.
        resources.release(THREADS_END_NANOS);
        ending.close();
        scope = null;
        active.clear();
        return release(ending.loader(), faults);
    }

    /**
     * The result of a stop: the loader to check for a leak, if it is unloadable, and problems.
     *
     * @param failure why a provider's stop has failed, or null; it is also among the faults
     */
    record Ended(
            LoaderLeaks.@Nullable Suspect suspect, @Nullable String failure, List<String> faults) {}

    private Ended release(ClassLoader loader, List<String> faults) {
        String failure = faults.isEmpty() ? null : String.join("; ", faults);
        if (!unit.unloads()) {
            return new Ended(null, failure, faults);
        }
        awaitThreads(loader, faults);
        var suspect = new LoaderLeaks.Suspect(unit.descriptor().title(), loader);
        unit.close();
        return new Ended(suspect, failure, faults);
    }

    private void startAll(
            PluginScope starting, Map<String, PluginActivator<?>> activators, Starter starter)
            throws Exception {
        if (unit.unloads()) {
            JdbcDrivers.register(starting.loader(), unit.descriptor().title());
        }
        for (String service : unit.descriptor().provides()) {
            PluginActivator<?> activator = activators.get(service);
            if (activator == null) {
                throw new RefusedException(
                        Reason.UNSUPPORTED,
                        unit.descriptor().title()
                                + " provides "
                                + service
                                + ", which this broker does not know: upgrade the broker");
            }
            startProviders(starting, activator, starter);
        }
    }

    private <P> void startProviders(
            PluginScope starting, PluginActivator<P> activator, Starter starter) throws Exception {
        boolean any = false;
        for (ServiceLoader.Provider<P> provider :
                ServiceLoader.load(activator.service(), starting.loader()).stream().toList()) {
            if (unit.owns(provider.type(), starting.loader())) {
                any = true;
                ActivePlugin started = starter.start(activator, starting, provider.get());
                active.add(started);
                if (givenUp && active.remove(started)) {
                    started.stop(0);
                    return;
                }
            }
        }
        if (!any) {
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    unit.descriptor().title()
                            + " has no provider of "
                            + activator.service().getName()
                            + ": list its class in META-INF/services and build it again");
        }
    }

    private void stopAll(long drainNanos, List<String> faults) {
        for (ActivePlugin plugin : List.copyOf(active).reversed()) {
            try {
                if (active.remove(plugin)) {
                    plugin.stop(drainNanos);
                }
            } catch (Exception | LinkageError failed) {
                LOG.warn("{} did not stop cleanly", unit.descriptor().title(), failed);
                faults.add("it did not stop cleanly: " + failed);
            }
        }
    }

    private void awaitThreads(ClassLoader loader, List<String> faults) {
        try {
            for (Thread left : DisposableThreads.awaitNoneHolding(loader, THREADS_END_NANOS)) {
                faults.add("its thread '" + left.getName() + "' did not end");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static RefusedException toRefusal(
            PluginDescriptor descriptor, Throwable failed, long callNanos) {
        return switch (failed) {
            case RefusedException refused ->
                    new RefusedException(
                            refused.refusal().reason(),
                            startText(descriptor, refused.refusal().message()));
            case ServiceConfigurationError broken -> providerRefusal(descriptor, broken);
            case TimeoutException stuck ->
                    new RefusedException(
                            Reason.INTERNAL_ERROR,
                            startText(descriptor, "its start did not return")
                                    + " within %d s: it is in %s; its resources have been released; correct the cause, then: mortise plugin start %s"
                                            .formatted(
                                                    seconds(callNanos),
                                                    stuck.getMessage(),
                                                    descriptor.id()));
            default -> {
                LOG.error("{} failed to start", descriptor.title(), failed);
                yield new RefusedException(
                        Reason.INTERNAL_ERROR,
                        startText(descriptor, "its start threw " + failed)
                                + "; its resources have been released; the stack trace is in the"
                                + " log; correct the cause, then: mortise plugin start "
                                + descriptor.id());
            }
        };
    }

    private static long seconds(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(nanos);
    }

    private static String startText(PluginDescriptor descriptor, String message) {
        return message.startsWith("plugin '")
                ? message
                : descriptor.title() + " did not start: " + message;
    }

    private static RefusedException providerRefusal(
            PluginDescriptor descriptor, ServiceConfigurationError broken) {
        Throwable cause = broken.getCause();
        LOG.debug("Could not load a provider of {}", descriptor.title(), broken);
        return new RefusedException(
                Reason.INVALID_REQUEST,
                descriptor.title()
                        + " names a provider in META-INF/services that cannot be loaded ("
                        + (cause == null ? broken.getMessage() : cause.toString())
                        + "): correct the file or add the class, and build it again");
    }
}
