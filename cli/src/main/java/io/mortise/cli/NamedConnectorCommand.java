// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.cli;

import picocli.CommandLine.Parameters;

/** A command whose parameter is the name of a connector. */
abstract class NamedConnectorCommand extends BrokerCommand {
    @Parameters(paramLabel = "NAME")
    String name = "";

    /** Returns the connector's path in the admin API, followed by a suffix. */
    final String path(String suffix) {
        return "/connectors/" + encoded(name) + suffix;
    }
}
