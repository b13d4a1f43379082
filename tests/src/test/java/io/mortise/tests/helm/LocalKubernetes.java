// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.connector.testing.TestTools;
import io.mortise.spi.testing.TcpProxy;
import io.mortise.tests.process.ChildProcess;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import javax.net.ServerSocketFactory;

/**
 * A Kubernetes cluster on loopback in which brokers run: the real etcd, API server, scheduler and
 * controller manager, and a {@link StandInKubelet}. Its directory has the {@code kubeconfig}, the
 * volumes and each pod's output.
 */
final class LocalKubernetes implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Path directory;
    private final ApiServer api;
    private final StandInKubelet kubelet;
    private final List<ChildProcess> components = new ArrayList<>();
    private final List<TcpProxy> proxies = new ArrayList<>();
    private @Nullable RepeatedTask reconciler;

    LocalKubernetes(Path directory) throws Exception {
        this.directory = directory;
        api = new ApiServer(directory);
        kubelet = new StandInKubelet(api, directory);
    }

    void start(int nodes) throws Exception {
        api.start();
        startComponent("kube-scheduler");
        // The controller of the nodes' life cycle is left out, because they send no heartbeats.
        startComponent(
                "kube-controller-manager",
                "--controllers=statefulset,deployment,replicaset,disruption,garbagecollector,persistentvolume-binder,pvc-protection,pv-protection",
                "--pvclaimbinder-sync-period=1s",
                "--flex-volume-plugin-dir=" + directory.resolve("flex"));
        for (int node = 0; node < nodes; node++) {
            kubelet.register("machine-" + node);
        }
        reconciler = new RepeatedTask(Duration.ofMillis(500), kubelet::reconcile);
    }

    private void startComponent(String name, String... options) throws IOException {
        var builder =
                new ProcessBuilder(
                        TestTools.program(name, "kubernetes-server").toString(),
                        "--kubeconfig=" + directory.resolve("kubeconfig"),
                        "--leader-elect=false",
                        "--secure-port=0");
        builder.command().addAll(List.of(options));
        builder.environment().clear(); // It may name a cluster in which the tests run.
        components.add(new ChildProcess(builder, directory.resolve(name + ".log"), TIMEOUT));
    }

    ApiServer api() {
        return api;
    }

    List<RunningPod> pods() {
        return kubelet.pods();
    }

    RunningPod pod(String name) {
        return pods().stream()
                .filter(it -> it.definition().at("/metadata/name").asText().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Opens the ports of a Service on 127.0.0.1. They lead to its ready pods. */
    void expose(String resource) throws IOException, InterruptedException {
        JsonNode service = api.get(resource);
        for (JsonNode port : service.at("/spec/ports")) {
            var turn = new AtomicInteger();
            TcpProxy.Handler inTurn =
                    link -> {
                        List<InetSocketAddress> ready = endpoints(resource, port.get("targetPort"));
                        if (!ready.isEmpty()) {
                            link.connect(ready.get(turn.getAndIncrement() % ready.size()), 0)
                                    .forward(TcpProxy.Filter.UNCHANGED, TcpProxy.Filter.UNCHANGED);
                        }
                    };
            proxies.add(
                    new TcpProxy(
                            ServerSocketFactory.getDefault(), port.get("port").asInt(), inTurn));
        }
    }

    private List<InetSocketAddress> endpoints(String resource, JsonNode port) {
        JsonNode service;
        try {
            // An upgrade may have changed its selector. If it is gone, the response selects no pod.
            service = new ObjectMapper().readTree(api.send("GET", resource, "").body());
        } catch (IOException | InterruptedException stopping) {
            return List.of();
        }
        return pods().stream()
                .filter(it -> it.isReady() && it.isSelectedBy(service))
                .map(
                        it ->
                                new InetSocketAddress(
                                        InetAddress.ofLiteral(it.container().address()),
                                        it.port(port)))
                .toList();
    }

    /**
     * Waits until a StatefulSet or Deployment has exactly the wanted pods, all up to date and
     * ready.
     */
    void awaitRollout(String resource) throws Exception {
        await("the rollout of " + resource, () -> isRolledOut(api.get(resource)));
    }

    private static boolean isRolledOut(JsonNode set) {
        JsonNode status = set.get("status");
        int wanted = set.at("/spec/replicas").asInt();
        return status.path("observedGeneration").equals(set.at("/metadata/generation"))
                && status.path("replicas").asInt() == wanted
                && status.path("updatedReplicas").asInt() == wanted
                && status.path("readyReplicas").asInt() == wanted;
    }

    /** Waits for a condition, and fails at once if a pod or a component has failed. */
    void await(String what, Callable<Boolean> condition) throws Exception {
        Instant deadline = Instant.now().plus(TIMEOUT);
        while (!condition.call()) {
            Objects.requireNonNull(reconciler).check();
            assertThat(components).allMatch(it -> it.process().isAlive());
            assertThat(Instant.now())
                    .as("waiting for %s; see %s", what, directory)
                    .isBefore(deadline);
            TimeUnit.MILLISECONDS.sleep(300);
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        try (api;
                kubelet;
                var _ = reconciler) {
            components.forEach(ChildProcess::close);
            for (TcpProxy proxy : proxies) {
                proxy.close();
            }
        }
    }
}
