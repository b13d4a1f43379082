// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.admin;

import io.mortise.spi.Registration;
import io.mortise.spi.protocol.ProtocolContext;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/** The services that the kernel provides to an admin plugin. */
@ProviderType
public interface AdminContext extends ProtocolContext {
    Administration administration();

    /**
     * Registers static pages to be served until the plugin stops or closes the registration. May be
     * called from any thread.
     */
    Registration serve(Pages pages);

    /**
     * Returns the most recently registered pages, or null if no running plugin has registered any.
     * Do not keep the result, because it prevents its plugin from being unloaded. May be called
     * from any thread.
     */
    @Nullable Pages pages();
}
