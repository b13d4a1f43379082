// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.spi.TenantId;

/**
 * A consumer or producer group.
 *
 * @param name as clients call it, with its namespace
 */
public record GroupId(TenantId tenant, String name) {
    @Override
    public String toString() {
        return tenant + "/" + name;
    }
}
