// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.config;

import java.util.List;

/**
 * Whether a broker node has the role {@code connectors}. It is read beside the {@link
 * BrokerConfig}, whose records are part of the embedding API and cannot gain a component.
 */
public enum ConnectorsRole {
    NONE,

    /** The node also serves clients. */
    SHARED,

    /** The node has no other role. */
    DEDICATED;

    /** Reads the role from the text of a valid mortise.yaml. */
    public static ConnectorsRole of(String yaml) throws ConfigException {
        return of(Yaml.parse("mortise.yaml", yaml));
    }

    /** Reads the role from a valid configuration. */
    public static ConnectorsRole of(ConfigDirectory directory) throws ConfigException {
        return of(directory.root());
    }

    private static ConnectorsRole of(Yaml.Mapping root) throws ConfigException {
        List<String> roles = new Section("mortise.yaml", "", root).list("roles", List.of());
        if (!roles.contains("connectors")) {
            return NONE;
        }
        return roles.contains("broker") ? SHARED : DEDICATED;
    }
}
