// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.convert.FormatUnavailableException;
import io.mortise.kernel.connector.settings.Redaction;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.connector.RetriableException;
import io.mortise.spi.plugin.PluginContext;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

/** Makes a blocking call into a plugin, on a thread that has the plugin's class loader. */
public final class PluginCall {
    private static final long TIMEOUT_SECONDS = 30;

    private PluginCall() {}

    /**
     * Calls the plugin and waits up to 30 seconds for the result.
     *
     * @throws RefusedException if the call throws or times out, with a user-readable reason
     */
    public static <T extends @Nullable Object> T call(TaskGroup group, Callable<T> call) {
        return call(group.plugin(), group.settings().redaction(), call);
    }

    /** Like {@link #call(TaskGroup, Callable)}, with another time limit. */
    public static <T extends @Nullable Object> T call(
            TaskGroup group, long seconds, Callable<T> call) {
        return call(group.plugin(), group.settings().redaction(), seconds, call);
    }

    /**
     * Calls a plugin for which no task group exists yet.
     *
     * @param redaction removes secrets from error messages
     */
    static <T extends @Nullable Object> T call(
            PluginContext plugin, Redaction redaction, Callable<T> call) {
        return call(plugin, redaction, TIMEOUT_SECONDS, call);
    }

    private static <T extends @Nullable Object> T call(
            PluginContext plugin, Redaction redaction, long seconds, Callable<T> call) {
        var answer = new CompletableFuture<T>();
        var caller = new AtomicReference<@Nullable Thread>();
        plugin.scheduler()
                .execute(
                        () -> {
                            caller.set(Thread.currentThread());
                            try {
                                answer.complete(call.call());
                            } catch (Exception | Error e) {
                                answer.completeExceptionally(e);
                            }
                        });
        try {
            return answer.get(seconds, TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            throw refused(failed.getCause(), redaction);
        } catch (TimeoutException late) {
            Thread thread = caller.get();
            if (thread != null) {
                thread.interrupt();
            }
            throw new RefusedException(
                    Reason.NOT_READY,
                    "the external system did not answer within " + seconds + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RefusedException(Reason.SHUTTING_DOWN, "interrupted");
        }
    }

    private static RefusedException refused(Throwable failed, Redaction redaction) {
        Reason reason =
                switch (failed) {
                    case RefusedException refused -> refused.refusal().reason();
                    case RetriableException _, FormatUnavailableException _ -> Reason.NOT_READY;
                    default -> Reason.INVALID_REQUEST;
                };
        String message =
                failed instanceof RefusedException refused
                        ? refused.refusal().message()
                        : said(failed);
        return new RefusedException(reason, redaction.apply(message));
    }

    /** Joins the messages of an exception and its causes, which often hold the real reason. */
    private static String said(@Nullable Throwable failed) {
        StringBuilder text = new StringBuilder();
        for (Throwable each = failed; each != null; each = each.getCause()) {
            String message = each.getMessage();
            String more = message == null ? each.getClass().getSimpleName() : message;
            if (text.indexOf(more) < 0) {
                text.append(text.isEmpty() ? "" : ": ").append(more);
            }
        }
        return text.toString();
    }
}
