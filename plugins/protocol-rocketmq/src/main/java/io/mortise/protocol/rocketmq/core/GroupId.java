// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.core;

import io.mortise.spi.TenantId;

/**
 * Identifies a consumer or producer group.
 *
 * @param name the name that clients use, including its namespace
 */
public record GroupId(TenantId tenant, String name) {
    @Override
    public String toString() {
        return tenant + "/" + name;
    }
}
