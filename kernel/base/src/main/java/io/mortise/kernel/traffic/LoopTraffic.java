// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.traffic;

import io.mortise.spi.Refusal;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.netty.util.concurrent.EventExecutor;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/** The flows of one event loop's connections in the current interval. Confined to that loop. */
public final class LoopTraffic implements Registration {
    /** At this number, the flows are passed to the recorder before the interval ends. */
    static final int MAX_FLOWS = 16_384;

    private final TrafficRecorder recorder;
    private final String pluginId;
    private final EventExecutor executor;
    private final Flow probe = new Flow();
    private final byte[][] recentTopics = new byte[256][];
    private Map<Flow, Flow> flows = new HashMap<>();

    /** Lets the sampler skip an idle loop, whose thread may not even have started. */
    private volatile boolean hasFlows;

    LoopTraffic(TrafficRecorder recorder, String pluginId, EventExecutor executor) {
        this.recorder = recorder;
        this.pluginId = pluginId;
        this.executor = executor;
    }

    String pluginId() {
        return pluginId;
    }

    /** Thread-safe. */
    void refused(TenantId tenant, Refusal refusal) {
        recorder.refusals().add(tenant, pluginId, refusal);
    }

    /** Thread-safe. */
    void refusedByFullQueue(TenantId tenant, String queue) {
        recorder.refusals().addFullQueue(tenant, pluginId, queue);
    }

    Flow flow(ConnectionMeter meter, TenantId tenant, byte[] address) {
        Flow flow = flows.get(probe.identify(meter, tenant, address));
        if (flow == null) {
            if (flows.size() == MAX_FLOWS) {
                recorder.add(take());
            }
            flow = probe.copy(recentTopics);
            flows.put(flow, flow);
            hasFlows = true;
        }
        return flow;
    }

    /** Runs a task on the loop, unless that has ended. Thread-safe. */
    void run(Runnable task) {
        if (executor.inEventLoop()) {
            task.run();
            return;
        }
        try {
            executor.execute(task);
        } catch (RejectedExecutionException _) {
            // The plugin has stopped, and its last counts are not reported.
        }
    }

    /** Ends the interval. The result never completes if the loop has ended. Thread-safe. */
    CompletableFuture<Collection<Flow>> collect() {
        var collected = new CompletableFuture<Collection<Flow>>();
        if (hasFlows) {
            run(() -> collected.complete(take()));
        } else {
            collected.complete(List.of());
        }
        return collected;
    }

    private Collection<Flow> take() {
        Collection<Flow> taken = flows.values();
        flows = new HashMap<>();
        hasFlows = false;
        taken.forEach(it -> it.meter().forgetFlows());
        return taken;
    }

    /** Ends the collection from this loop. Thread-safe. */
    @Override
    public void close() {
        recorder.remove(this);
    }
}
