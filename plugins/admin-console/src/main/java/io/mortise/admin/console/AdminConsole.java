// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.admin.console;

import io.mortise.spi.Registration;
import io.mortise.spi.admin.AdminContext;
import io.mortise.spi.admin.AdminProvider;
import io.mortise.spi.admin.Pages;
import io.mortise.spi.admin.PassiveAdminContext;
import io.mortise.spi.admin.PassiveAdminProvider;
import io.mortise.spi.protocol.Protocol;

/** Entry of the plugin: its pages lie below {@code console/}, and are read when asked for. */
public final class AdminConsole implements AdminProvider, PassiveAdminProvider {
    @Override
    public Protocol start(AdminContext context) {
        return new Running(context.serve(pages()));
    }

    @Override
    public Protocol startPassive(PassiveAdminContext context) {
        return new Running(context.serve(pages()));
    }

    private static Pages pages() {
        return path -> AdminConsole.class.getResourceAsStream("/console/" + path);
    }

    private record Running(Registration pages) implements Protocol {
        @Override
        public boolean ready() {
            return true;
        }

        @Override
        public void drain(long timeoutNanos) {
            // The connections are admin-http's.
        }

        @Override
        public void close() {
            pages.close();
        }
    }
}
