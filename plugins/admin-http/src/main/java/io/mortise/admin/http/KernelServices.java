// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.admin.http;

import io.mortise.spi.admin.AdminContext;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.admin.Pages;
import io.mortise.spi.admin.PassiveAdminContext;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.runtime.Scheduler;
import io.mortise.spi.security.Security;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/** The services that the request handlers use, on an active or a passive node. */
record KernelServices(
        Administration administration,
        Security security,
        MemoryBudget memory,
        Scheduler scheduler,
        Supplier<@Nullable Pages> pages) {
    static KernelServices of(AdminContext context) {
        return new KernelServices(
                context.administration(),
                context.broker().security(),
                context.broker().memory(),
                context.scheduler(),
                context::pages);
    }

    static KernelServices of(PassiveAdminContext context) {
        return new KernelServices(
                context.administration(),
                context.security(),
                context.memory(),
                context.scheduler(),
                context::pages);
    }
}
