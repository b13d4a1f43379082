// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import io.mortise.operator.cluster.ClusterSpec.Listener;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/** Renders the files of a pod's configuration directory. */
record ConfigFiles(Names names, ClusterSpec spec) {
    private static final YAMLMapper YAML = new YAMLMapper();

    /** The listeners that a broker opens unless they are disabled. */
    private static final List<String> BUILT_IN =
            List.of("mqtt", "kafka", "amqp", "amqp-management", "rocketmq", "rocketmq-grpc");

    /** A replaced pod has a new address, and the JVM would cache the old one for 30 s. */
    private static final String DNS =
            "networkaddress.cache.ttl=1\nnetworkaddress.cache.negative.ttl=1\n";

    static String tlsFolder(String listener) {
        return "/etc/mortise-tls/" + listener;
    }

    /**
     * Returns a name that depends on the files. A change therefore never reaches an outdated pod,
     * whose container could not restart with a mistaken setting.
     */
    String configMapName(Role role) {
        return names.workload(role) + "-config-" + Checksum.of(of(role)).substring(0, 10);
    }

    /** Returns the files by name. */
    Map<String, String> of(Role role) {
        ObjectNode config = spec.config().deepCopy();
        config.withObjectProperty("security").put("anonymous", false);
        ObjectNode listeners = config.putObject("listeners");
        BUILT_IN.forEach(name -> listeners.putObject(name).put("enabled", false));
        spec.listeners().forEach((name, listener) -> listeners.set(name, entry(name, listener)));
        if (!role.isStateful()) {
            config.remove("cluster");
        }
        try {
            return Map.of("mortise.yaml", YAML.writeValueAsString(config), "dns.properties", DNS);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ObjectNode entry(String name, Listener listener) {
        ObjectNode entry =
                listener.settings() == null
                        ? YAML.createObjectNode()
                        : listener.settings().deepCopy();
        spec.bind().forEach(entry.putArray("bind")::add);
        entry.put("port", listener.port());
        String protocol = listener.protocolOr(name);
        if (!protocol.equals(name)) {
            entry.put("protocol", protocol);
        }
        if (listener.advertised() != null) {
            entry.put("advertised", listener.advertised());
        } else if (!listener.external()
                && (protocol.equals("kafka") || protocol.equals("rocketmq"))) {
            entry.put("advertised", names.host(names.base(), spec) + ":" + listener.port());
        }
        if (listener.tlsSecret() != null) {
            ObjectNode tls =
                    entry.get("tls") instanceof ObjectNode given ? given : entry.putObject("tls");
            tls.put("certificate", tlsFolder(name) + "/tls.crt")
                    .put("key", tlsFolder(name) + "/tls.key");
            if (listener.clientCertificates()) {
                tls.put("clients", tlsFolder(name) + "/ca.crt");
            }
        }
        return entry;
    }
}
