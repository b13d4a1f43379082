// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.plugin.PluginDescriptor.Upgrade;
import io.mortise.kernel.plugin.PluginRun.Ended;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * The lifecycle of one plugin across its versions. The lock is held for a whole operation, which
 * may take seconds, but the status can be read without it.
 */
final class PluginSlot {
    private static final Logger LOG = LoggerFactory.getLogger(PluginSlot.class);

    private final PluginHost host;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile PluginUnit unit;
    private volatile @Nullable PluginRun run;
    private volatile PluginStatus status;
    private volatile @Nullable HandoverResult lastHandover;
    private volatile boolean failedByDefect;

    /** The version that did not start, and in whose place the previous one was started. */
    private volatile @Nullable String abandonedVersion;

    /** A failure that does not undo its command, until that command has reported it. */
    private final AtomicReference<@Nullable String> lateFailure = new AtomicReference<>();

    private LoaderLeaks.@Nullable Suspect leaked;

    /**
     * Creates a slot for a plugin that is not running yet.
     *
     * @param state the initial state
     */
    PluginSlot(PluginHost host, PluginUnit unit, PluginState state) {
        this.host = host;
        this.unit = unit;
        this.status = status(unit, state, null, null);
    }

    PluginStatus status() {
        return status;
    }

    PluginUnit unit() {
        return unit;
    }

    PluginDescriptor descriptor() {
        return unit.descriptor();
    }

    /** Returns true if the plugin is running. Waits for an operation that is in progress. */
    boolean isRunning() {
        lock.lock();
        try {
            return run != null;
        } finally {
            lock.unlock();
        }
    }

    /** Returns true if the plugin is FAILED because of its own code. */
    boolean hasFailedByDefect() {
        return failedByDefect && status.state() == PluginState.FAILED;
    }

    /** Returns the version that {@link #fallBack} has replaced, or null. */
    @Nullable String abandonedVersion() {
        return abandonedVersion;
    }

    /** Returns false only if the plugin is running but not ready to serve. */
    boolean ready() {
        PluginRun running = run;
        return running == null || running.ready();
    }

    /** Returns true if the plugin runs, and its connections can survive an upgrade. */
    boolean canHandOver() {
        PluginRun running = run;
        return running != null && running.asPredecessor() != null;
    }

    /** Returns the result of the last upgrade, or null if that had no handover. */
    @Nullable HandoverResult lastHandover() {
        return lastHandover;
    }

    boolean hasStaleKeys() {
        PluginRun running = run;
        return running != null && running.hasStaleKeys();
    }

    /** Starts the plugin. On failure, marks it FAILED and throws the reason. */
    void start() {
        locked(
                () -> {
                    if (run == null) {
                        run = tryStart(unit);
                        become(PluginState.ACTIVE, null, null);
                        LOG.info("{} is active", unit.descriptor().title());
                    }
                });
    }

    /** Stops the plugin and unloads its classes. Refused if a dependent needs it to run. */
    void stop() {
        locked(
                () -> {
                    if (run != null) {
                        refuseInUse(
                                host.activators().dependentsBlockingStop(unit.descriptor()),
                                "stopped",
                                "");
                    }
                    become(PluginState.STOPPED, null, end(unit));
                });
    }

    /** Stops the plugin for a broker shutdown, without checking for dependents. */
    void shutDown(long drainNanos) {
        locked(
                () -> {
                    PluginRun ending = run;
                    run = null;
                    if (ending != null) {
                        ending.stop(drainNanos);
                    }
                });
    }

    /**
     * Stops and uninstalls the plugin.
     *
     * @param forced true to ignore dependents that can do without it
     * @param forget records the removal in the metadata; if it throws, the plugin is only stopped
     */
    void uninstall(boolean forced, Runnable forget) {
        locked(
                () -> {
                    refuseUninstall(forced);
                    become(PluginState.STOPPED, null, end(unit));
                    forget.run();
                    unit.uninstall();
                });
    }

    private void refuseUninstall(boolean forced) {
        PluginDescriptor descriptor = unit.descriptor();
        if (run != null) {
            refuseInUse(
                    host.activators().dependentsBlockingForcedUninstall(descriptor),
                    "uninstalled",
                    "");
        }
        if (!forced) {
            refuseInUse(
                    host.activators().needs(descriptor, run != null),
                    "uninstalled",
                    ", or uninstall it with --force: they stay, and wait until it is back");
        }
    }

    /**
     * Replaces the current version with {@code next}, or keeps it if {@code next} fails to start,
     * or at its first use.
     */
    void upgrade(PluginUnit next) {
        locked(
                () -> {
                    lastHandover = null;
                    requireComplete(next);
                    if (run == null) {
                        replaceIdle(next);
                    } else {
                        replaceRunning(next);
                    }
                    abandonedVersion = null;
                });
    }

    /** Returns true if a version can be started while this one is installed and running. */
    boolean allowsTrial(PluginDescriptor next) {
        return isRunning()
                && (next.kind() == PluginKind.STORAGE
                        || Stream.of(next, unit.descriptor())
                                .allMatch(it -> it.upgrade() == Upgrade.LIVE));
    }

    /**
     * Starts and stops a version without giving it any work, and uninstalls it.
     *
     * @throws RefusedException if it does not start
     */
    void trial(PluginUnit next) {
        locked(
                () -> {
                    requireComplete(next);
                    try {
                        // An engine's trial has its own folder, and must not close the logs.
                        boolean isEngine = next.descriptor().kind() == PluginKind.STORAGE;
                        if (run != null && excludes(next) && !isEngine) {
                            trialAlone(next);
                        } else {
                            discard(host.runOnTrial(next));
                        }
                    } catch (RefusedException failed) {
                        throw new RefusedException(
                                failed.refusal().reason(),
                                failed.refusal().message()
                                        + "; "
                                        + unit.descriptor().version()
                                        + " stays installed");
                    } finally {
                        next.uninstall();
                    }
                });
    }

    /** Stops the current version for the time of a trial. */
    private void trialAlone(PluginUnit next) {
        try (Registration _ = host.hold(unit.descriptor().id())) {
            String note = end(unit);
            try {
                discard(host.runOnTrial(next));
            } finally {
                run = tryStart(unit);
                become(PluginState.ACTIVE, null, note);
            }
        }
    }

    private boolean excludes(PluginUnit next) {
        return next.descriptor().exclusive() || unit.descriptor().exclusive();
    }

    /** Returns the failure of the last stop or of a connector's first use once, or null. */
    @Nullable String takeLateFailure() {
        return lateFailure.getAndSet(null);
    }

    /** Starts the previous version in the place of one that is FAILED. If it fails too, throws. */
    void fallBack(PluginUnit previous) {
        locked(
                () -> {
                    PluginStatus failed = status;
                    if (failed.state() != PluginState.FAILED) {
                        previous.uninstall();
                        return;
                    }
                    replaceIdle(previous);
                    abandonedVersion = failed.version();
                    note("runs in the place of a failed upgrade: " + failed.reason());
                });
    }

    /** Records that the plugin's next start will have another version, or null for this one. */
    void awaitRestart(@Nullable String version) {
        abandonedVersion = null;
        lateFailure.set(null);
        note(version == null ? null : "version " + version + " takes effect at restart");
    }

    /** Uninstalls and refuses a next version that has lost classes which it still uses. */
    void requireComplete(PluginUnit next) {
        List<String> lost =
                unit instanceof BundleUnit installed && next instanceof BundleUnit candidate
                        ? candidate.classesLostSince(installed)
                        : List.of();
        if (!lost.isEmpty()) {
            next.uninstall();
            throw new RefusedException(
                    Reason.INVALID_REQUEST,
                    "%s uses the class %s%s, which its jar lacks: build it again; %s stays installed"
                            .formatted(
                                    next.descriptor().title(),
                                    lost.getFirst(),
                                    lost.size() == 1 ? "" : " and " + (lost.size() - 1) + " more",
                                    unit.descriptor().version()));
        }
    }

    /** Records why a healthy plugin was not started. */
    void unused(String reason) {
        status = status(unit, status.state(), reason, null);
    }

    /** Sets the status note about an upgrade that has not taken effect. */
    void note(@Nullable String note) {
        lastHandover = null;
        status = status(unit, status.state(), status.reason(), note);
    }

    /** Clears the note of a leak that has ended. Does nothing while an operation is in progress. */
    void recheck() {
        if (!lock.tryLock()) {
            return;
        }
        try {
            if (leaked != null && LoaderLeaks.gone(leaked)) {
                leaked = null;
                become(status.state(), status.reason(), null);
            }
        } finally {
            lock.unlock();
        }
    }

    private void replaceIdle(PluginUnit next) {
        PluginUnit old = unit;
        boolean stopped = status.state() == PluginState.STOPPED;
        if (!stopped) {
            run = startInstead(next);
        }
        unit = next;
        become(stopped ? PluginState.STOPPED : PluginState.ACTIVE, null, null);
        old.uninstall();
    }

    private PluginRun startInstead(PluginUnit next) {
        try {
            if (canHandOver()) {
                next.preload(() -> true); // Otherwise the event loops would load the classes.
            }
            return host.run(next, run, () -> {});
        } catch (RefusedException failed) {
            next.uninstall();
            throw failed;
        }
    }

    /**
     * Replaces a running version. If that was serving, the next one is watched for a moment, and
     * replaced in the same way if it fails its callers.
     */
    private void replaceRunning(PluginUnit next) {
        PluginUnit old = unit;
        boolean watched = requireNonNull(run).isServing();
        replaceWith(next);
        String defect = watched ? requireNonNull(run).awaitDefect(host.firstUseNanos()) : null;
        if (defect == null) {
            old.uninstall();
            return;
        }
        String message = next.descriptor().title() + " failed at its first use: " + defect;
        if (next.descriptor().kind() == PluginKind.CONNECTOR) {
            // The old version may not understand the positions that the new one has stored.
            old.uninstall();
            lateFailure.set(message);
            return;
        }
        LOG.error("{}; returning to version {}", message, old.descriptor().version());
        try {
            replaceWith(old);
        } catch (RefusedException also) {
            throw new RefusedException(
                    Reason.INTERNAL_ERROR,
                    message + "; " + also.refusal().message() + " until the broker stops");
        }
        next.uninstall();
        throw new RefusedException(
                Reason.INTERNAL_ERROR, message + "; " + old.descriptor().version() + " runs again");
    }

    /** Leaves the replaced version installed. Uninstalls {@code next} if it fails. */
    private void replaceWith(PluginUnit next) {
        if (excludes(next)) {
            replaceOneByOne(next);
        } else {
            replaceOverlapping(next);
        }
    }

    /** Stops a run that is not the current one. */
    private void discard(PluginRun unused) {
        String title = unused.unit().descriptor().title();
        unused.stop(host.drainNanos()).faults().forEach(fault -> LOG.warn("{}: {}", title, fault));
    }

    /**
     * Starts the new version beside the old one, which then hands over its connections, or drains
     * them. If the handover fails, the new version is stopped instead.
     */
    private void replaceOverlapping(PluginUnit next) {
        PluginRun fresh = startBeside(next);
        HandoverResult moved;
        try {
            moved = requireNonNull(run).handOver(fresh);
        } catch (RefusedException failed) {
            LOG.error("{}", failed.refusal().message());
            discard(fresh);
            next.uninstall();
            throw keepsRunning(failed);
        }
        if (moved != null) {
            LOG.info(
                    "{} has taken over {} connections; {} are closed{}",
                    next.descriptor().title(),
                    moved.kept(),
                    moved.closed(),
                    moved.reason() == null ? "" : ", because " + moved.reason());
        }
        lastHandover = moved;
        String note = end(unit);
        unit = next;
        run = fresh;
        become(PluginState.ACTIVE, null, note);
    }

    /** Stops the old version before starting the new one. Connections wait in the backlog. */
    private void replaceOneByOne(PluginUnit next) {
        PluginUnit old = unit;
        try (Registration held = host.hold(old.descriptor().id())) {
            LOG.debug("Holding the listeners of {}: {}", old.descriptor().title(), held);
            String note = end(old);
            try {
                run = startBeside(next);
            } catch (RefusedException failed) {
                run = tryStart(old);
                become(PluginState.ACTIVE, null, note);
                throw failed;
            }
            unit = next;
            become(PluginState.ACTIVE, null, note);
        }
    }

    private PluginRun startBeside(PluginUnit next) {
        try {
            return startInstead(next);
        } catch (RefusedException failed) {
            throw keepsRunning(failed);
        }
    }

    private RefusedException keepsRunning(RefusedException failed) {
        return new RefusedException(
                failed.refusal().reason(),
                failed.refusal().message() + "; " + unit.descriptor().version() + " keeps running");
    }

    private PluginRun tryStart(PluginUnit starting) {
        failedByDefect = false;
        try {
            return host.run(starting, null, () -> failedByDefect = true);
        } catch (RefusedException failed) {
            LOG.error("{}", failed.refusal().message());
            become(PluginState.FAILED, failed.refusal().message(), null);
            throw failed;
        }
    }

    /** Stops the current run and checks that its classes unload. Returns any problems, or null. */
    private @Nullable String end(PluginUnit ending) {
        PluginRun stopping = run;
        run = null;
        if (stopping == null) {
            return null;
        }
        Ended ended = stopping.stop(host.drainNanos());
        List<String> faults = new ArrayList<>(ended.faults());
        stopping = null;
        lateFailure.set(
                ended.failure() == null
                        ? null
                        : ending.descriptor().title() + ": " + ended.failure());
        if (ended.suspect() != null) {
            String leak = host.leaks().check(ended.suspect());
            if (leak != null) {
                leaked = ended.suspect();
                faults.add(leak);
            }
        }
        LOG.info("{} is stopped", ending.descriptor().title());
        faults.forEach(fault -> LOG.warn("{}: {}", ending.descriptor().title(), fault));
        return faults.isEmpty() ? null : String.join("; ", faults);
    }

    void refuseInUse(List<String> users, String what, String remedy) {
        if (!users.isEmpty()) {
            int more = users.size() - 10;
            throw new RefusedException(
                    Reason.IN_USE,
                    unit.descriptor().title()
                            + " is not "
                            + what
                            + ": it is needed by "
                            + String.join(", ", users.subList(0, Math.min(10, users.size())))
                            + (more > 0 ? " and " + more + " more" : "")
                            + "; remove or move these first"
                            + remedy);
        }
    }

    private void become(PluginState state, @Nullable String reason, @Nullable String note) {
        status = status(unit, state, reason, note);
    }

    private static PluginStatus status(
            PluginUnit unit, PluginState state, @Nullable String reason, @Nullable String note) {
        PluginDescriptor descriptor = unit.descriptor();
        return new PluginStatus(
                descriptor.id(),
                descriptor.kind(),
                descriptor.version(),
                state,
                descriptor.licence(),
                descriptor.capabilities(),
                unit.file(),
                unit.origin().shipped(),
                unit.origin().signer(),
                reason,
                note);
    }

    private void locked(Runnable operation) {
        lock.lock();
        try {
            lateFailure.set(null);
            operation.run();
        } finally {
            lock.unlock();
        }
    }
}
