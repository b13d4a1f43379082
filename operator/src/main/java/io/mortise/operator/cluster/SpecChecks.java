// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.mortise.operator.cluster.ClusterSpec.Listener;
import io.mortise.operator.status.InvalidField;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Refuses a spec that Kubernetes would accept and that would then not work. */
final class SpecChecks {
    /** A StatefulSet puts its name and 11 more characters into a label of its pods. */
    static final int MAX_NAME_LENGTH = 52;

    private static final int MAX_PORT_NAME_LENGTH = 15;

    /** A cluster admits 64 broker and connector nodes, and an update briefly adds some. */
    private static final int MAX_STATELESS_NODES = 60;

    private SpecChecks() {}

    /** Throws {@link InvalidField} for the first mistake. */
    static void check(Names names, ClusterSpec spec) {
        refuseIf(
                names.base().length() > MAX_NAME_LENGTH || !names.base().matches("[a-z][-a-z0-9]*"),
                "metadata.name",
                names.base()
                        + " must begin with a letter, and have no dot and at most 52 characters");
        refuseIf(
                !spec.runsStandby() && !List.of(0, 3, 5).contains(spec.replicaCount()),
                "spec.replicaCount",
                "is "
                        + spec.replicaCount()
                        + ", but must be 3 or 5, or 0 to stop. The Helm chart runs a single node");
        refuseIf(
                spec.extraEnv().stream().anyMatch(it -> "MORTISE_JAVA_OPTS".equals(it.getName())),
                "spec.extraEnv",
                "move MORTISE_JAVA_OPTS to javaOptions, because the operator adds options of its"
                        + " own");
        if (spec.runsStandby()) {
            checkStandby(spec);
        }
        checkConfig(spec.config());
        checkAdmin(spec);
        spec.listeners().forEach(SpecChecks::checkListener);
        checkPorts(spec);
        checkConnectors(spec);
        JournalChecks.check(names, spec);
    }

    private static void checkStandby(ClusterSpec spec) {
        refuseIf(
                spec.replicaCount() != 1
                        || spec.brokers().replicaCount() + spec.connectors().replicaCount() > 0
                        || !spec.journal().groups().isEmpty(),
                "spec.cluster.standbyOf",
                "needs replicaCount 1, and no other nodes. Remove it to grow a promoted standby");
        refuseIf(
                spec.cluster().existingSecret() == null,
                "spec.cluster.existingSecret",
                "is required for a standby: name a Secret with the other site's key");
        refuseIf(
                spec.auth().existingSecret() == null,
                "spec.auth.existingSecret",
                "is required for a standby: name a Secret with the other site's password");
    }

    private static void checkConnectors(ClusterSpec spec) {
        int nodes = spec.brokers().replicaCount() + spec.connectors().replicaCount();
        refuseIf(
                nodes > MAX_STATELESS_NODES,
                "spec.connectors.replicaCount",
                "adds up to %d with brokers.replicaCount, but at most %d nodes are allowed"
                        .formatted(nodes, MAX_STATELESS_NODES));
        JsonNode directories = spec.config().at("/connectors/secretDirectories");
        String folder = PodVolumes.CONNECTOR_SECRETS_FOLDER;
        refuseIf(
                spec.connectors().existingSecret() != null
                        && !directories.isEmpty()
                        && directories.valueStream().noneMatch(it -> it.asText().equals(folder)),
                "spec.config.connectors.secretDirectories",
                "must include " + folder + ", where connectors.existingSecret is mounted");
    }

    private static void checkConfig(ObjectNode config) {
        refuseIf(
                config.has("listeners"),
                "spec.config.listeners",
                "use spec.listeners, from which the Services are made too");
        refuseIf(
                config.hasNonNull("security") && !config.get("security").isObject(),
                "spec.config.security",
                "must be a map");
        refuseIf(
                config.at("/security/anonymous").asBoolean(),
                "spec.config.security.anonymous",
                "must stay false, because the listeners are open beyond loopback");
        for (String key :
                List.of("nodeId", "roles", "cluster.peers", "cluster.meta", "cluster.key")) {
            refuseIf(
                    !config.at("/" + key.replace('.', '/')).isMissingNode(),
                    "spec.config." + key,
                    "remove it, because the operator sets it");
        }
    }

    private static void checkAdmin(ClusterSpec spec) {
        Listener admin = spec.listeners().get(Port.ADMIN);
        ObjectNode settings = admin == null ? null : admin.settings();
        refuseIf(
                admin == null || !admin.protocolOr(Port.ADMIN).equals(Port.ADMIN),
                "spec.listeners.admin",
                "is required, with the protocol admin, because the probes and the operator use it");
        refuseIf(
                settings != null
                        && (settings.path("proxyProtocol").asBoolean()
                                || settings.at("/tls/requireClientCertificate").asBoolean()),
                "spec.listeners.admin.settings",
                "the probes and the operator cannot use proxyProtocol or requireClientCertificate."
                        + " Add another listener with protocol: admin");
    }

    private static void checkListener(String name, Listener listener) {
        String field = "spec.listeners." + name;
        refuseIf(
                name.length() > MAX_PORT_NAME_LENGTH || !name.matches("[a-z](-?[a-z0-9])*"),
                field,
                "a name has at most 15 lower-case letters, digits and single hyphens, and begins"
                        + " with a letter");
        refuseIf(
                listener.clientCertificates() && listener.tlsSecret() == null,
                field + ".tlsSecret",
                "is required for clientCertificates: name a Secret with tls.crt, tls.key and"
                        + " ca.crt");
        refuseIf(
                listener.protocolOr(name).equals("kafka")
                        && listener.external()
                        && listener.advertised() == null,
                field + ".advertised",
                "is required: give the HOST:PORT at which Kafka clients outside Kubernetes reach"
                        + " the listener");
        refuseIf(
                listener.nodePort() != null && !listener.external(),
                field + ".nodePort",
                "needs external: true");
    }

    private static void checkPorts(ClusterSpec spec) {
        Map<Integer, String> taken = new HashMap<>();
        for (Port port : Port.forMembers(spec)) {
            refuseIf(
                    taken.containsValue(port.name()),
                    "spec.listeners." + port.name(),
                    "the operator needs this name for a port of its own");
            String other = taken.put(port.number(), port.name());
            refuseIf(
                    other != null,
                    spec.listeners().containsKey(port.name())
                            ? "spec.listeners." + port.name() + ".port"
                            : "spec.cluster.port",
                    "the port " + port.number() + " also belongs to the listener " + other);
        }
    }

    private static void refuseIf(boolean wrong, String field, String problem) {
        if (wrong) {
            throw new InvalidField(field, problem);
        }
    }
}
