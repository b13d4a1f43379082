// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Map;

/** Observes the members, and takes a step on them or through their API, during one pass. */
final class Members {
    private final KubernetesClient client;
    private final Names names;
    private final ClusterSecrets secrets;
    private final @Nullable StatefulSet set;
    private final StatefulPods pods;
    private final Observation observation;

    /** Observes the members of a StatefulSet, which is null if it does not exist yet. */
    Members(KubernetesClient client, Names names, @Nullable StatefulSet set) {
        this.client = client;
        this.names = names;
        this.secrets = new ClusterSecrets(client, names);
        this.set = set;
        this.pods = new StatefulPods(client, names, Role.MEMBER, set);
        this.observation = set == null ? pods.observe(false, null, "") : observe();
    }

    Observation observation() {
        return observation;
    }

    /** Returns the template of the StatefulSet's pods, or null if there is no StatefulSet. */
    @Nullable PodSpec template() {
        return set == null ? null : set.getSpec().getTemplate().getSpec();
    }

    Map<String, String> annotations() {
        return set == null ? Map.of() : set.getMetadata().getAnnotations();
    }

    /** Returns the active node's API, or else that of a ready member, which relays to it. */
    AdminEndpoint servingEndpoint() throws IOException {
        if (observation.roster() != null) {
            return endpoint(observation.roster().active());
        }
        if (pods.ready().isEmpty()) {
            throw new IOException("no member's pod is ready");
        }
        return endpoint(pods.ready().getFirst());
    }

    /** Takes a step that is not a change of the StatefulSet. Returns it, or why it has to wait. */
    Step take(Step step) {
        return switch (step) {
            case Step.Remove(int id) -> {
                try {
                    endpoint(requireNonNull(observation.roster()).active()).remove(firstId() + id);
                    yield step;
                } catch (IOException failure) {
                    yield new Step.Wait(
                            step.reason(),
                            "Cannot remove node " + id + " yet: " + describe(failure));
                }
            }
            case Step.Drain(int group) -> {
                try {
                    endpoint(requireNonNull(observation.roster()).active()).drain(group);
                    yield step;
                } catch (IOException failure) {
                    yield new Step.Wait(step.reason(), "Cannot drain it yet: " + describe(failure));
                }
            }
            default -> pods.take(step);
        };
    }

    private int firstId() {
        return ClusterSpec.Cluster.IDS_PER_SITE
                * Integer.parseInt(annotations().getOrDefault(FixedField.SITE.annotation(), "0"));
    }

    private Observation observe() {
        boolean nextClaimExists =
                client.persistentVolumeClaims()
                                .inNamespace(names.namespace())
                                .withName(names.claim(pods.replicas()))
                                .get()
                        != null;
        try {
            return pods.observe(nextClaimExists, askActiveNode(), "");
        } catch (IOException failure) {
            return pods.observe(
                    nextClaimExists, null, "Cannot ask the active node: " + describe(failure));
        }
    }

    /** Only the active node knows how far each member has come, so the others merely name it. */
    private Roster askActiveNode() throws IOException {
        IOException problem = new IOException("no member's pod is ready");
        for (int id : pods.ready()) {
            try {
                Roster roster = endpoint(id).roster(firstId());
                int active = roster.active();
                if (active != id && pods.has(active)) {
                    roster = endpoint(active).roster(firstId());
                }
                if (roster.active() == active
                        && pods.has(active)
                        && roster.members().containsKey(active)) {
                    return roster;
                }
                problem = new IOException("no node is active");
            } catch (AdminEndpoint.LoginRefused refused) {
                throw refused;
            } catch (IOException failure) {
                problem = failure;
            }
        }
        throw problem;
    }

    /** Port and certificate are the pod's own, which differ from the spec's during an update. */
    private AdminEndpoint endpoint(int id) throws IOException {
        Pod pod = pods.pod(id);
        Container broker = PodTemplate.broker(pod.getSpec());
        String address = pod.getStatus().getPodIP();
        String password = secrets.read(passwordSecret(), ClusterSecrets.PASSWORD);
        String tlsSecret = PodVolumes.secretName(pod.getSpec(), PodVolumes.tls(Port.ADMIN));
        String certificate = secrets.read(tlsSecret, "tls.crt");
        if (address == null) {
            throw new IOException("the pod " + names.pod(id) + " has no address");
        }
        if (password == null || (tlsSecret != null && certificate == null)) {
            throw new IOException(
                    "the Secret "
                            + (password == null ? passwordSecret() : tlsSecret)
                            + " is missing");
        }
        int port =
                broker.getPorts().stream()
                        .filter(it -> Port.ADMIN.equals(it.getName()))
                        .findFirst()
                        .orElseThrow()
                        .getContainerPort();
        String user =
                broker.getEnv().stream()
                        .filter(it -> it.getName().equals(PodTemplate.ADMIN_USER))
                        .findFirst()
                        .orElseThrow()
                        .getValue();
        // The broker, too, ignores a line break at the end of the file.
        return new AdminEndpoint(
                address, port, certificate, user, password.replaceFirst("[\r\n]+\\z", ""));
    }

    private @Nullable String passwordSecret() {
        return PodVolumes.secretName(requireNonNull(template()), PodVolumes.PASSWORD);
    }

    private String describe(IOException failure) {
        return failure instanceof AdminEndpoint.LoginRefused
                ? "the login is refused. Put the administrator's present password into the Secret "
                        + passwordSecret()
                : String.valueOf(failure.getMessage());
    }
}
