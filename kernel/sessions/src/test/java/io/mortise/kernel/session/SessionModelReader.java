// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.kernel.routing.FilterText;

import java.util.ArrayList;
import java.util.List;

/** One subscriber through all of its connections. */
final class SessionModelReader {
    final String id;
    final int qos;
    final List<String> filters;
    final List<Client.Got> got = new ArrayList<>();
    Client client;

    SessionModelReader(String id, int qos, List<String> filters, Client client) {
        this.id = id;
        this.qos = qos;
        this.filters = filters;
        this.client = client;
    }

    boolean wants(String address) {
        return filters.stream().anyMatch(filter -> FilterText.matches(filter, address));
    }
}
