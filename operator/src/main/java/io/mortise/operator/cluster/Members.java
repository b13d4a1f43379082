// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import static java.util.Objects.requireNonNull;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.DeleteOptions;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Observes the members, and takes a step on them, during one pass. It reads from the API server
 * rather than from a cache, which might not show the previous step yet.
 */
final class Members {
    private final KubernetesClient client;
    private final Names names;
    private final ClusterSecrets secrets;
    private final @Nullable StatefulSet set;
    private final SortedMap<Integer, Pod> pods = new TreeMap<>();
    private final Observation observation;

    /** Observes the members of a StatefulSet, which is null if it does not exist yet. */
    Members(KubernetesClient client, Names names, @Nullable StatefulSet set) {
        this.client = client;
        this.names = names;
        this.secrets = new ClusterSecrets(client, names);
        this.set = set;
        this.observation =
                set == null ? new Observation(0, null, Map.of(), false, null, "") : observe(set);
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
        for (int id : pods.keySet()) {
            if (requireNonNull(observation.pods().get(id)).state() == MemberPod.State.READY) {
                return endpoint(id);
            }
        }
        throw new IOException("no member's pod is ready");
    }

    /** Takes a step that is not a change of the StatefulSet. Returns it, or why it has to wait. */
    Step take(Step step) {
        return switch (step) {
            case Step.Restart(int id) ->
                    evict(pod(id))
                            ? step
                            : new Step.Wait(
                                    step.reason(),
                                    "Waiting for the disruption budget to allow a restart");
            case Step.Replace(int id) -> {
                // The version is a precondition, because the pod may have started meanwhile.
                client.resource(pod(id))
                        .lockResourceVersion(pod(id).getMetadata().getResourceVersion())
                        .delete();
                yield step;
            }
            case Step.Remove(int id) -> {
                try {
                    endpoint(requireNonNull(observation.roster()).active()).remove(id);
                    yield step;
                } catch (IOException failure) {
                    yield new Step.Wait(
                            step.reason(),
                            "Cannot remove node " + id + " yet: " + describe(failure));
                }
            }
            case Step.Scale _, Step.Wait _, Step.Done _ -> step;
        };
    }

    /**
     * The budget makes the API server refuse this while a drain or anyone else stops another pod.
     */
    private boolean evict(Pod pod) {
        DeleteOptions samePod =
                new DeleteOptionsBuilder()
                        .withNewPreconditions()
                        .withUid(pod.getMetadata().getUid())
                        .endPreconditions()
                        .build();
        ObjectMeta name =
                new ObjectMetaBuilder()
                        .withName(pod.getMetadata().getName())
                        .withNamespace(names.namespace())
                        .build();
        return client.pods()
                .resource(pod)
                .evict(new EvictionBuilder().withMetadata(name).withDeleteOptions(samePod).build());
    }

    private Observation observe(StatefulSet set) {
        Map<Integer, MemberPod> states = new HashMap<>();
        for (Pod pod :
                client.pods()
                        .inNamespace(names.namespace())
                        .withLabels(names.selector(Role.MEMBER))
                        .list()
                        .getItems()) {
            if (pod.hasOwnerReferenceFor(set.getMetadata().getUid())) {
                int id =
                        Integer.parseInt(
                                pod.getMetadata().getName().substring(names.base().length() + 1));
                pods.put(id, pod);
                states.put(id, MemberPod.of(id, pod));
            }
        }
        int replicas = set.getSpec().getReplicas();
        String revision =
                set.getMetadata().getGeneration().equals(set.getStatus().getObservedGeneration())
                        ? set.getSpec()
                                .getTemplate()
                                .getMetadata()
                                .getAnnotations()
                                .get(PodTemplate.REVISION)
                        : null;
        boolean nextClaimExists =
                client.persistentVolumeClaims()
                                .inNamespace(names.namespace())
                                .withName(names.claim(replicas))
                                .get()
                        != null;
        try {
            return new Observation(
                    replicas, revision, states, nextClaimExists, askActiveNode(states), "");
        } catch (IOException failure) {
            return new Observation(
                    replicas,
                    revision,
                    states,
                    nextClaimExists,
                    null,
                    "Cannot ask the active node: " + describe(failure));
        }
    }

    /** Only the active node knows how far each member has come, so the others merely name it. */
    private Roster askActiveNode(Map<Integer, MemberPod> states) throws IOException {
        IOException problem = new IOException("no member's pod is ready");
        for (int id : pods.keySet()) {
            if (requireNonNull(states.get(id)).state() != MemberPod.State.READY) {
                continue;
            }
            try {
                Roster roster = endpoint(id).roster();
                int active = roster.active();
                if (active != id && pods.containsKey(active)) {
                    roster = endpoint(active).roster();
                }
                if (roster.active() == active
                        && pods.containsKey(active)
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
        Pod pod = pod(id);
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

    private Pod pod(int id) {
        return requireNonNull(pods.get(id));
    }
}
