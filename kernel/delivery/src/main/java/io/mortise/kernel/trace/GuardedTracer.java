// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.trace;

import io.mortise.kernel.runtime.CallFailures;
import io.mortise.spi.trace.MessageSpan;
import io.mortise.spi.trace.Tracer;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the exceptions of a tracer away from the messages that it traces. Logs the first one. */
public final class GuardedTracer implements Tracer {
    private static final Logger LOG = LoggerFactory.getLogger(GuardedTracer.class);

    private final Tracer tracer;
    private final CallFailures calls;
    private volatile boolean logged;

    public GuardedTracer(Tracer tracer, CallFailures calls) {
        this.tracer = tracer;
        this.calls = calls;
    }

    @Override
    public boolean samples(@Nullable String traceparent) {
        try {
            return tracer.samples(traceparent);
        } catch (RuntimeException | LinkageError bug) {
            failed(bug);
            return false;
        }
    }

    @Override
    public void record(MessageSpan span) {
        try {
            tracer.record(span);
            calls.returned();
        } catch (RuntimeException | LinkageError bug) {
            failed(bug);
        }
    }

    private void failed(Throwable bug) {
        if (!logged) {
            logged = true;
            LOG.error(
                    "The tracing plugin failed, so spans are lost; further failures are not logged",
                    bug);
        }
        calls.threw(bug);
    }

    @Override
    public void close() {
        tracer.close();
    }
}
