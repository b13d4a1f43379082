// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.admin;

import io.mortise.spi.Registration;
import io.mortise.spi.protocol.ProtocolContext;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/** What an admin plugin is given. */
@ProviderType
public interface AdminContext extends ProtocolContext {
    Administration administration();

    /** Has these pages served, until the plugin stops or closes the registration. Any thread. */
    Registration serve(Pages pages);

    /**
     * The pages that were registered last, or null if no running plugin has any. Not to be kept:
     * they hold their plugin in memory. Any thread.
     */
    @Nullable Pages pages();
}
