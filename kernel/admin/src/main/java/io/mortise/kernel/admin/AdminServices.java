// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.kernel.security.BrokerSecurity;
import io.mortise.spi.admin.Administration.Health;
import io.mortise.spi.runtime.Scheduler;

import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The parts of the admin API that outlast a member's activation, which replaces its router.
 *
 * @param security authorizes all callers except the owner
 * @param metrics supplies the metrics in Prometheus' text format
 * @param publicHealth removes from a health report what only operators may know
 */
public record AdminServices(
        Scheduler scheduler,
        AdminLogins logins,
        RequestAudit audit,
        BrokerSecurity security,
        OpenApiDocument document,
        Supplier<String> metrics,
        UnaryOperator<Health> publicHealth) {}
