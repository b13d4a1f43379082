// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.tests.helm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.mortise.tests.process.ChildProcess;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs a pod's process, probes it and reports its status. Where a kubelet would restart the
 * container, this class fails, so that no restart hides a crash. Only a removed member may exit.
 */
final class RunningPod implements AutoCloseable {
    private final ApiServer api;
    private final JsonNode pod;
    private final JsonNode spec;
    private final LoopbackContainer container;
    private final ChildProcess process;
    private final Probe startup;
    private final Probe liveness;
    private final Probe readiness;
    private volatile @Nullable Instant stopDeadline;
    private volatile boolean ready;
    private volatile boolean hasBeenReady;
    private volatile boolean killed;

    RunningPod(ApiServer api, JsonNode pod, Path root) throws IOException, InterruptedException {
        this.api = api;
        this.pod = pod;
        spec = pod.at("/spec/containers/0");
        startup = new Probe(spec.path("startupProbe"));
        liveness = new Probe(spec.path("livenessProbe"));
        readiness = new Probe(spec.path("readinessProbe"));
        container = new LoopbackContainer(root);
        new PodSetup(api, pod, container).apply();
        setDns(Map.of());
        report();
        List<String> command = new ArrayList<>();
        spec.path("command").forEach(it -> command.add(it.asText()));
        process = container.start(command.isEmpty() ? List.of("mortise", "start") : command);
    }

    static String resource(JsonNode pod) {
        return "/api/v1/namespaces/%s/pods/%s"
                .formatted(
                        pod.at("/metadata/namespace").asText(), pod.at("/metadata/name").asText());
    }

    JsonNode definition() {
        return pod;
    }

    LoopbackContainer container() {
        return container;
    }

    boolean isReady() {
        return ready;
    }

    /**
     * Returns true from the first readiness until the stop. Readiness itself lapses in a slow
     * failover.
     */
    boolean isInService() {
        return hasBeenReady && stopDeadline == null && process.process().isAlive();
    }

    boolean isSelectedBy(JsonNode service) {
        JsonNode selector = service.at("/spec/selector");
        return !selector.isEmpty()
                && service.at("/metadata/namespace").equals(pod.at("/metadata/namespace"))
                && pod.at("/metadata/labels").properties().containsAll(selector.properties());
    }

    String fullName() {
        return "%s.%s.%s.svc.cluster.local"
                .formatted(
                        pod.at("/spec/hostname").asText(),
                        pod.at("/spec/subdomain").asText(),
                        pod.at("/metadata/namespace").asText());
    }

    /** The pod's own name overrides DNS, as it does in the /etc/hosts that a kubelet writes. */
    void setDns(Map<String, String> records) throws IOException {
        Map<String, String> hosts = new HashMap<>(records);
        hosts.put(fullName(), container.address());
        container.setHosts(hosts);
    }

    int port(JsonNode nameOrNumber) {
        for (JsonNode port : spec.path("ports")) {
            if (port.path("name").equals(nameOrNumber)) {
                return port.get("containerPort").asInt();
            }
        }
        return Integer.parseInt(nameOrNumber.asText());
    }

    /** Runs the probes that are due. */
    void probe() throws IOException, InterruptedException {
        if (!process.process().isAlive()) {
            boolean removed =
                    Files.exists(container.path("/var/lib/mortise/cluster").resolve("removed"));
            assertThat(killed || removed).as(() -> fullName() + " has exited: " + process).isTrue();
            setReady(false);
            return;
        }
        Probe vital = startup.passing ? liveness : startup;
        vital.run();
        assertThat(vital.exhausted())
                .as(() -> fullName() + " fails " + vital.settings + ": " + process)
                .isFalse();
        if (startup.passing) {
            if (vital == startup) {
                report();
            }
            readiness.run();
            setReady(readiness.passing);
        }
    }

    /** Sends SIGTERM at the first call, and returns true once the process has exited. */
    boolean terminate() throws IOException, InterruptedException {
        if (stopDeadline == null) {
            stopDeadline =
                    Instant.now()
                            .plusSeconds(pod.at("/spec/terminationGracePeriodSeconds").asInt());
            setReady(false);
            process.process().destroy();
        } else if (Instant.now().isAfter(stopDeadline)) {
            close();
        }
        return !process.process().isAlive();
    }

    private void setReady(boolean now) throws IOException, InterruptedException {
        if (ready != now) {
            ready = now;
            hasBeenReady = true; // The first change is to ready.
            report();
        }
    }

    private void report() throws IOException, InterruptedException {
        String status =
"""
{"status": {"phase": "Running", "podIP": "%s",
  "conditions": [{"type": "Ready", "status": "%s", "lastTransitionTime": "%s"}],
  "containerStatuses": [{"name": %s, "started": %b, "ready": %b}]}}
"""
                        .formatted(
                                container.address(),
                                ready ? "True" : "False",
                                Instant.now(),
                                spec.get("name"),
                                startup.passing,
                                ready);
        var response = api.send("PATCH", resource(pod) + "/status", status);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    /** Kills the process. The pod stays unready until it is deleted. */
    @Override
    public void close() {
        killed = true;
        process.close();
    }

    /** An HTTP probe. One that the pod does not define always passes. */
    private final class Probe {
        private final JsonNode settings;
        private Instant due = Instant.MIN;
        private int failures;
        private boolean passing;

        Probe(JsonNode settings) {
            this.settings = settings;
            passing = settings.isMissingNode();
        }

        void run() {
            if (settings.isMissingNode() || Instant.now().isBefore(due)) {
                return;
            }
            due = Instant.now().plusSeconds(settings.get("periodSeconds").asInt());
            boolean success =
                    container.answers(
                            port(settings.at("/httpGet/port")),
                            settings.at("/httpGet/path").asText(),
                            settings.get("timeoutSeconds").asInt());
            failures = success ? 0 : failures + 1;
            passing = success || (passing && !exhausted());
        }

        boolean exhausted() {
            return failures >= settings.path("failureThreshold").asInt(1);
        }
    }
}
