// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** A named port of the pods and their Services. */
record Port(String name, int number, boolean external, @Nullable Integer nodePort) {
    static final String ADMIN = "admin";

    /**
     * Returns the listeners' ports, sorted by name. A RocketMQ remoting listener also opens the VIP
     * port two below its own, unless another listener has that port.
     */
    static List<Port> forClients(ClusterSpec spec) {
        boolean vip =
                !spec.config()
                        .at("/plugins/protocol-rocketmq/vipChannelEnabled")
                        .asText()
                        .equals("false");
        List<Port> ports = new ArrayList<>();
        spec.listeners()
                .forEach(
                        (name, listener) -> {
                            ports.add(
                                    new Port(
                                            name,
                                            listener.port(),
                                            listener.external(),
                                            listener.nodePort()));
                            int below = listener.port() - 2;
                            if (vip
                                    && listener.protocolOr(name).equals("rocketmq")
                                    && isFree(below, spec)) {
                                ports.add(
                                        new Port("vip-" + below, below, listener.external(), null));
                            }
                        });
        ports.sort(Comparator.comparing(Port::name));
        return ports;
    }

    /** Returns the listeners' ports, and then those between the members. */
    static List<Port> forMembers(ClusterSpec spec) {
        List<Port> ports = new ArrayList<>(forClients(spec));
        ports.add(new Port("cluster-link", spec.cluster().port() + 1, false, null));
        ports.add(new Port("cluster-raft", spec.cluster().port(), false, null));
        return ports;
    }

    /** Returns the ports that the pods of a role open. */
    static List<Port> of(Role role, ClusterSpec spec) {
        return switch (role) {
            case MEMBER, JOURNAL -> forMembers(spec);
            case BROKER -> forClients(spec);
            case CONNECTORS ->
                    forClients(spec).stream().filter(it -> it.name.equals(ADMIN)).toList();
        };
    }

    private static boolean isFree(int port, ClusterSpec spec) {
        return port > 0 && spec.listeners().values().stream().noneMatch(it -> it.port() == port);
    }
}
