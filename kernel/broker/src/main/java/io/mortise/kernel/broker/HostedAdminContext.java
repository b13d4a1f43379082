// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.listener.PluginListeners;
import io.mortise.kernel.plugin.PluginScope;
import io.mortise.spi.Registration;
import io.mortise.spi.admin.AdminContext;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.admin.Pages;

import org.jspecify.annotations.Nullable;

/** The context of an admin plugin. */
final class HostedAdminContext extends HostedProtocolContext implements AdminContext {
    private final PluginScope scope;
    private final Administration administration;
    private final ConsoleAccess console;

    HostedAdminContext(
            PluginScope scope,
            ProtocolServices services,
            PluginListeners listeners,
            Administration administration,
            ConsoleAccess console) {
        super(scope, services, listeners);
        this.scope = scope;
        this.administration = administration;
        this.console = console;
    }

    @Override
    public Administration administration() {
        return administration;
    }

    @Override
    public Registration serve(Pages pages) {
        return scope.add(console.serve(pages));
    }

    @Override
    public @Nullable Pages pages() {
        return console.pages();
    }
}
